import { existsSync } from 'node:fs';
import { controllerAddress, hostAddress, nameOption } from '../../connection/lab/names.ts';
import { relayDelay } from '../../connection/lab/relay-client.ts';
import { plural } from '../../util/text/plural.ts';
import { existingLab } from './description.ts';
import { initOf, isOn } from './host.ts';
import { listSources } from './image/sources.ts';

/** What `lab status --json` prints. */
export type LabStatus = Awaited<ReturnType<typeof labStatus>>;

/** The state of a lab. @throws PlayError when the lab is not up. */
export async function labStatus(name: string) {
  const { paths, names, release, others } = await existingLab(name);
  const hosts = await Promise.all(
    names.map(async (host) => {
      const on = await isOn(paths, host);
      const cut = existsSync(paths.host(host).cut);
      return {
        host,
        address: hostAddress(host) ?? '',
        /** `cut`: on, but cut off the network. */
        state: on ? (cut ? 'cut' : 'on') : 'off',
        /** The process id of its init on this machine. */
        init: await initOf(paths, host),
        // Only if it is not the release of the lab.
        ...(others?.[host] && { release: others[host].release }),
      };
    }),
  );
  return {
    name,
    release,
    hosts,
    controller: controllerAddress,
    /** Milliseconds that are added to each round trip; `undefined` when the relay does not answer. */
    delay: await relayDelay(paths.relaySocket).catch(() => undefined),
    sshConfig: paths.sshConfig,
    sources: await listSources(),
  };
}

/** The status as text for people. */
export function formatStatus(status: LabStatus): string {
  const option = nameOption(status.name);
  const delay =
    status.delay === undefined
      ? `the relay does not answer: type ts-play lab up${option}`
      : `${status.delay} ms added to each round trip from the controller`;
  return [
    `lab ${status.name}: ${plural(status.hosts.length, 'host')}, Debian ${status.release}`,
    ...status.hosts.map(({ host, address, state, init, release }) =>
      `  ${host}  ${address.padEnd(13)}  ${state.padEnd(3)}  ${init === undefined ? '' : `init ${init}`}  ${release ?? ''}`.trimEnd(),
    ),
    `  controller ${status.controller}, ${delay}`,
    ...status.sources.map(({ path, sha256 }) => `  source ${path}\n    sha256 ${sha256}`),
    `  log in:  ts-play lab enter${option} -- ssh -F ${status.sshConfig} hadoop001`,
    `  inside:  ts-play lab exec${option} hadoop001 -- systemctl --failed`,
  ].join('\n');
}
