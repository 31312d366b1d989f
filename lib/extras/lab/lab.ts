import { existsSync } from 'node:fs';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { requireLabAccess } from '../../connection/lab/access.ts';
import { hostNames } from '../../connection/lab/names.ts';
import { type LabPaths, labPaths } from '../../connection/lab/paths.ts';
import { relayDelay } from '../../connection/lab/relay-client.ts';
import { inputError } from '../../util/errors.ts';
import { packageRoot } from '../../util/package.ts';
import { type Description, readDescription, systemOf, writeDescription } from './description.ts';
import { ensureDisk, writeKnownHosts } from './disk.ts';
import { bootHost, isOn, killHost, nameNewHosts } from './host.ts';
import { ensureImage } from './image/image.ts';
import { bare, type Profile } from './image/profile.ts';
import { DEFAULT_RELEASE, type Release } from './image/recipe.ts';
import { ensureSources } from './image/sources.ts';
import { ensureLoginKey } from './keys.ts';
import { endCgroup, labCgroup, removeCgroup } from './machine/cgroup.ts';
import { removeTree, startDetached } from './machine/command.ts';
import { withLock } from './machine/lock.ts';
import { allowManyWatches, prepareMachine, probeMachine } from './machine/machine.ts';
import { isRunning, killNow, readRecord, until } from './machine/process.ts';
import { makeLabNetwork, removeLabNetwork, setLeg } from './network/network.ts';
import type { Say } from './say.ts';
import { waitForSsh } from './ssh-wait.ts';

export interface UpOptions {
  readonly name: string;
  /** The wanted number of hosts; existing hosts are never removed. Default: the current number, 3 for a new lab. */
  readonly hosts?: number | undefined;
  /** The release of the hosts that are added. Default: the release of the lab, bookworm for a new one. */
  readonly release?: Release | undefined;
  /** The profile of the hosts. A lab with a different one is refused. Default: the profile of the lab. */
  readonly profile?: Profile | undefined;
  /** The profile of a new lab when none is given. Default: only what the lab itself needs. */
  readonly newProfile?: Profile | undefined;
  /** Services of the image that new hosts do not start when they boot. */
  readonly disabled?: readonly string[];
  readonly say: Say;
}

/** Starts a lab, or the missing parts of it, and waits until every host answers SSH. */
export async function labUp(options: UpOptions): Promise<void> {
  const lab = labPaths(options.name);
  // A running lab needs no probe. Within `lab enter`, which hides the cgroups, the probe would fail.
  if (!existsSync(lab.relaySocket)) await probeMachine();
  await prepareMachine(options.say);
  await withLock(
    lab.lock,
    900,
    async () => {
      const before = await readDescription(lab);
      if (before !== undefined) checkSameLab(lab, before, options);
      const release = before?.release ?? options.release ?? DEFAULT_RELEASE;
      const profile = before === undefined ? (options.profile ?? options.newProfile ?? bare) : before.profile;
      const [image] = await Promise.all([
        before?.image ?? ensureImage(release, profile ?? bare, options.say),
        ensureSources(profile?.sources ?? [], options.say),
      ]);
      const hosts = Math.max(before?.hosts ?? 0, options.hosts ?? before?.hosts ?? 3);
      const others = { ...before?.others };
      if (options.release !== undefined && options.release !== release) {
        const other = await ensureImage(options.release, profile ?? bare, options.say);
        for (const host of hostNames(hosts).slice(before?.hosts))
          others[host] = { release: options.release, image: other };
      }
      const description = {
        release,
        image,
        hosts,
        ...(profile === undefined ? {} : { profile }),
        ...(Object.keys(others).length === 0 ? {} : { others }),
      };
      await raise(lab, description, options);
    },
    options.say,
  );
}

function checkSameLab(lab: LabPaths, before: Description, { release, profile, hosts = 0 }: UpOptions): void {
  const next = `ts-play lab down --name ${lab.name}, or another --name`;
  const systems = [before, ...Object.values(before.others ?? {})];
  if (release !== undefined && hosts <= before.hosts && systems.every((each) => each.release !== release)) {
    throw inputError(`lab ${lab.name} runs ${before.release}, not ${release}`, {
      next: `${next}; a larger --hosts adds hosts with ${release}`,
    });
  }
  if (profile !== undefined && profile.nestedContainers !== before.profile?.nestedContainers) {
    const setting = `nestedContainers: ${before.profile?.nestedContainers ?? false}`;
    throw inputError(`the hosts of lab ${lab.name} were created with ${setting}`, { next });
  }
  if (profile !== undefined && !isDeepStrictEqual(before.profile, profile)) {
    throw inputError(`the hosts of lab ${lab.name} were created with other packages`, {
      why: `installed: ${before.profile?.packages.join(', ') ?? 'unknown, because an earlier version created them'}`,
      next,
    });
  }
  if (systems.some(({ image }) => !existsSync(image)))
    throw inputError(`the image of lab ${lab.name} does not exist any more`, { next });
}

async function raise(lab: LabPaths, description: Description, { say, disabled }: UpOptions): Promise<void> {
  await mkdir(lab.hostsFolder, { recursive: true, mode: 0o700 });
  await mkdir(lab.run, { recursive: true, mode: 0o700 });
  const loginKey = await ensureLoginKey(lab);
  await writeDescription(lab, description);
  await Promise.all([allowManyWatches(), makeLabNetwork(lab, description.hosts)]);
  await ensureRelay(lab);
  const names = hostNames(description.hosts);
  await Promise.all(
    names.map(async (host) => {
      const { image } = systemOf(description, host);
      await ensureDisk(lab, host, image, description.hosts, loginKey, disabled);
      const cut = lab.host(host).cut;
      const on = await isOn(lab, host);
      if (existsSync(cut)) {
        say(`${host}: connecting it to the network again`);
        await rm(cut);
        if (on) await setLeg(lab, host, 'up');
      }
      if (on) return;
      say(`${host}: booting`);
      await bootHost(lab, host, description);
    }),
  );
  await writeKnownHosts(lab, names);
  await Promise.all(names.map((host) => waitForSsh(lab, host)));
  await nameNewHosts(lab, names);
}

/** Starts the lab's relay, unless it is running. */
async function ensureRelay(lab: LabPaths): Promise<void> {
  const answers = () =>
    relayDelay(lab.relaySocket).then(
      () => true,
      () => false,
    );
  if (await answers()) return;
  const script = join(packageRoot, 'dist/bundle/relay.js');
  const argv = ['netns', 'exec', lab.controllerNamespace, process.execPath, script];
  // Without the caller's NODE_OPTIONS.
  const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' };
  await startDetached('ip', [...argv, lab.relaySocket, lab.relayPid], lab.relayLog, env);
  await until(answers, 20, "the start of the lab's relay");
}

/**
 * Stops a lab in any state and deletes its disks, also after an incomplete `up`. It looks at the lab's files and not at
 * its description, which may be missing. Returns false when there was no lab.
 */
export async function labDown(name: string): Promise<boolean> {
  requireLabAccess();
  const lab = labPaths(name);
  const existed = existsSync(lab.state) || existsSync(lab.run);
  await withLock(lab.lock, 300, async () => {
    const hosts = await readdir(lab.hostsFolder).catch(() => []);
    // The hosts need no clean shutdown, because their disks are deleted too.
    await Promise.all(hosts.map((host) => killHost(lab, host)));
    await endRelay(lab);
    await removeLabNetwork(lab);
    const group = await labCgroup(lab);
    await endCgroup(group);
    await removeCgroup(group);
    for (const folder of [lab.state, lab.run]) await removeTree(folder);
  });
  await rm(lab.lock, { force: true });
  return existed;
}

async function endRelay(lab: LabPaths): Promise<void> {
  const record = await readRecord(lab.relayPid);
  if (record === undefined || !(await isRunning(record, lab.relaySocket))) return;
  killNow(record.pid);
  await until(async () => !(await isRunning(record, lab.relaySocket)), 10, 'the relay to stop');
}
