import { join } from 'node:path';
import { checkLabName } from './names.ts';

const cache = '/var/cache/ts-play';
/** Contains one folder per lab, by name. */
export const labsFolder = '/var/lib/ts-play/labs';

/** Built images, by recipe. */
export const imagesFolder = `${cache}/images`;
/** Upstream source archives for roles that build from source. */
export const sourcesFolder = `${cache}/sources`;
/** Held while packages are installed on this machine. */
export const packagesLock = '/run/ts-play/packages.lock';

/** The paths of one lab's files. `state` is persistent; `run` is invalid after the machine restarts. */
export type LabPaths = Readonly<ReturnType<typeof labPaths>>;

/** @throws PlayError when the name is not a valid lab name. */
export function labPaths(labName: string) {
  const name = checkLabName(labName);
  const state = join(labsFolder, name);
  const run = `/run/ts-play/labs/${name}`;
  return {
    name,
    state,
    run,
    lock: `${run}.lock`,
    description: join(state, 'lab.json'),
    privateKey: join(state, 'id_ed25519'),
    publicKey: join(state, 'id_ed25519.pub'),
    knownHosts: join(state, 'known_hosts'),
    sshConfig: join(state, 'ssh_config'),
    hostsFolder: join(state, 'hosts'),
    relaySocket: join(run, 'relay.sock'),
    relayPid: join(run, 'relay.pid'),
    relayLog: join(state, 'relay.log'),
    /** Network namespaces: one for the bridge, one for the controller's commands. */
    bridgeNamespace: `ts-play-${name}-bridge`,
    controllerNamespace: `ts-play-${name}`,
    /** The paths of one host's files. */
    host(host: string) {
      const folder = join(state, 'hosts', host);
      return {
        folder,
        /** The host's disk: its changes to the image. */
        upper: join(folder, 'upper'),
        work: join(folder, 'work'),
        /** Where its root is mounted, in a mount namespace of its own; outside of it, this folder is empty. */
        root: join(folder, 'root'),
        console: join(folder, 'console.log'),
        /** The public host key; exists when the disk is complete. */
        hostKey: join(folder, 'host_key.pub'),
        /** Exists while the host is cut off the network. */
        cut: join(folder, 'cut'),
        /** Process id and start time of the running host. */
        pid: join(run, `${host}.pid`),
      };
    },
  };
}
