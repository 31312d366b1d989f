import { existsSync } from 'node:fs';
import { controllerAddress, hostAddress, nameOption } from '../../connection/lab/names.ts';
import { relayDelay } from '../../connection/lab/relay-client.ts';
import { plural } from '../../util/text/plural.ts';
import { existingLab } from './description.ts';
import { initOf, isOn } from './host.ts';
import type { Release } from './image/recipe.ts';
import { listSources, type SourceArchive } from './image/sources.ts';

export interface HostStatus {
  readonly host: string;
  readonly address: string;
  /** `cut`: on, but cut off the network. */
  readonly state: 'on' | 'off' | 'cut';
  /** The process id of its init on this machine. */
  readonly init: number | undefined;
  /** Only if it is not the release of the lab. */
  readonly release?: Release;
}

export interface LabStatus {
  readonly name: string;
  readonly release: Release;
  readonly hosts: readonly HostStatus[];
  readonly controller: string;
  /** Milliseconds that are added to each round trip; `undefined` when the relay does not answer. */
  readonly delay: number | undefined;
  readonly sshConfig: string;
  readonly sources: readonly SourceArchive[];
}

/** The state of a lab. @throws PlayError when the lab is not up. */
export async function labStatus(name: string): Promise<LabStatus> {
  const { paths, names, release, others } = await existingLab(name);
  const hosts = await Promise.all(
    names.map(async (host): Promise<HostStatus> => {
      const on = await isOn(paths, host);
      const cut = existsSync(paths.host(host).cut);
      return {
        host,
        address: hostAddress(host) ?? '',
        state: on ? (cut ? 'cut' : 'on') : 'off',
        init: await initOf(paths, host),
        ...(others?.[host] && { release: others[host].release }),
      };
    }),
  );
  return {
    name,
    release,
    hosts,
    controller: controllerAddress,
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
