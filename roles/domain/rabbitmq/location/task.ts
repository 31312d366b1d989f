import { posix } from 'node:path';
import { atomicWrite, defineTask, lines, type Script, sh } from '../../../../lib/index.ts';
import { startUnit, stopUnit } from '../boot/boot.ts';
import { BROKER_SERVICE, BROKER_USER, underLock } from '../node/commands.ts';
import { DROP_IN } from '../node/data-folder.ts';
import { askLocation, type Location } from './fact.ts';

const ENV = '/etc/rabbitmq/rabbitmq-env.conf';

interface Want {
  readonly node: string;
  readonly directory: string | undefined;
  /** Requires the mount of the current directory, even without `directory`. */
  readonly requiresMount?: boolean;
  /** Why the task must fail instead. */
  readonly problems: readonly string[];
}

/** Sets a node's name and data directory. If either changes, a running broker restarts. */
export const located = defineTask<Want, Location>({
  name: 'rabbit-location',
  title: () => 'node name and data directory',
  fact: ({ directory }) => askLocation(directory),
  diff(state, { node, directory, requiresMount, problems }) {
    if (problems.length > 0) throw new Error(problems.join('\n'));
    const changes = [
      { what: 'node name', from: state.node, to: node },
      { what: 'data directory', from: state.current, to: state.target },
    ].filter(({ from, to }) => from !== to);
    if (directory === undefined && !requiresMount) return changes;
    return [
      ...changes,
      ...(state.targetExists || directory === undefined
        ? []
        : [{ what: state.target, from: 'absent', to: 'directory' }]),
      ...(state.dropIn === dropInFor(state, directory) ? [] : [{ what: 'required mount', to: state.mount }]),
    ];
  },
  apply({ node, directory, requiresMount }, _changes, state) {
    const settings = {
      ...(node !== state.node && { NODENAME: node, USE_LONGNAME: String(/@.*\./.test(node)) }),
      ...(state.target !== state.current && { MNESIA_BASE: state.target }),
    };
    const isMoving = Object.keys(settings).length > 0;
    return lines(
      underLock,
      sh`was=$(systemctl is-active ${BROKER_SERVICE}) || :`,
      // The stop command finds the node by its old name.
      isMoving &&
        sh`if systemctl cat ${`${BROKER_SERVICE}.service`} >/dev/null 2>&1 && [ -e /usr/lib/rabbitmq/bin ]; then
${stopUnit}
fi`,
      sh`umask 022`,
      directory !== undefined &&
        lines(
          sh`mkdir -p ${posix.dirname(state.target)}`,
          sh`[ -d ${state.target} ] || mkdir -m 0750 ${state.target}`,
        ),
      (directory !== undefined || requiresMount === true) &&
        lines(
          sh`mkdir -p ${posix.dirname(DROP_IN)}`,
          // SELinux would log that restorecon may not inherit the lock.
          sh`{ ${atomicWrite(DROP_IN, `${dropInFor(state, directory)}\n`, { mode: '0644' })}
} 9>&-`,
          sh`systemctl daemon-reload`,
        ),
      isMoving && writeSettings(settings),
      // A node that finds data needs its cluster's cookie first, so the role rabbit-join starts it.
      isMoving &&
        sh`if [ "$was" = active ] && [ ! -d ${`${state.target}/${node}`} ]; then
  # The scripts have cached the old name.
  set_read= own_node=
  ${startUnit}
fi`,
    );
  },
});

/** systemd sets the owner, because the package creates the account and starts the broker in one step. */
function dropInFor({ target, mount }: Location, directory: string | undefined): string {
  if (directory === undefined)
    return `# Written by ts-play: the broker's data is on this disk.
[Unit]
RequiresMountsFor=${mount}
AssertPathIsMountPoint=${mount}`;
  return `# Written by ts-play (rabbit_data_dir): changes made here are lost.
[Unit]
RequiresMountsFor=${target}
AssertPathIsMountPoint=${mount}
AssertPathIsDirectory=${target}
[Service]
ExecStartPre=+/bin/chown -h ${BROKER_USER}:${BROKER_USER} ${target}`;
}

/** Replaces these settings in one rename, and keeps the operator's other lines. */
function writeSettings(settings: Readonly<Record<string, string>>): Script {
  const next = `${ENV}.new`;
  const pattern = `^[[:space:]]*(export +)?(RABBITMQ_)?(${Object.keys(settings).join('|')})=`;
  const added = Object.entries(settings).map(([name, value]) => `RABBITMQ_${name}=${value}`);
  return sh`mkdir -p ${posix.dirname(ENV)}
: >>${ENV}
cp -p ${ENV} ${next}
grep -vE ${pattern} ${ENV} >${next} || [ $? = 1 ]
printf '%s\n' ${added} >>${next}
sync ${next}
mv ${next} ${ENV}`;
}
