import {
  archive,
  daemonReload,
  directory,
  file,
  group,
  type HostView,
  line,
  link,
  type PackageFileWant,
  type Task,
  user,
} from '../../../../lib/index.ts';
import { keepUnmanaged, onlyOwnFiles } from '../../own-files.ts';
import { configSettings } from '../../settings/rabbitmq/config.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { BROKER_HOME, BROKER_SERVICE, BROKER_USER } from '../node/commands.ts';
import { CURRENT, ROOT, versionFolder } from './installed.ts';

/** The folder in which the other roles expect the broker's programs, as with packages. */
const PROGRAMS = '/usr/lib/rabbitmq';
const UNIT = `/etc/systemd/system/${BROKER_SERVICE}.service`;
const WRAPPER = `${ROOT}/run-as-broker`;
const TOOLS = [
  'rabbitmqctl',
  'rabbitmq-diagnostics',
  'rabbitmq-plugins',
  'rabbitmq-queues',
  'rabbitmq-streams',
  'rabbitmq-upgrade',
];
const OWNED = { owner: BROKER_USER, group: BROKER_USER } as const;
const CONFIG_FOLDER = { path: '/etc/rabbitmq', ...OWNED, mode: '0755' } as const;

/** The folder of the configuration. A package decides about its owner; for a tarball, it must be as in {@link systemTasks}. */
export function configFolder(host: HostView): Task {
  return directory(hasTarball(host) ? CONFIG_FOLDER : { path: CONFIG_FOLDER.path });
}

function hasTarball(host: HostView): boolean {
  return host.setting(joinSettings, 'rabbit_source')?.tarball !== undefined;
}

/** Unpacks a version next to the others. It is in use when {@link CURRENT} points to it. */
export function unpackTasks({ path, url = '', sha256 }: PackageFileWant, version: string): readonly Task[] {
  const folder = versionFolder(version);
  return [
    archive(
      { source: path === undefined ? { url } : { path }, sha256, to: folder, strip: 1 },
      { timeLimit: 1800 },
    ),
    // Otherwise it would keep its configuration and data in its own folder.
    line({ path: `${folder}/sbin/rabbitmq-defaults`, match: /^SYS_PREFIX=/, line: 'SYS_PREFIX=' }),
    link({ path: `${folder}/bin`, to: 'sbin' }),
  ];
}

/** Account, folders, unit and commands of an unpacked broker, all in the places where a package has them. */
export function systemTasks(): readonly Task[] {
  return [
    group({ name: BROKER_USER, system: true }),
    user({
      name: BROKER_USER,
      group: BROKER_USER,
      home: BROKER_HOME,
      shell: '/usr/sbin/nologin',
      system: true,
    }),
    directory({ path: BROKER_HOME, ...OWNED, mode: '0755' }),
    directory({ path: '/var/log/rabbitmq', ...OWNED, mode: '0755' }),
    directory(CONFIG_FOLDER),
    directory({ path: ROOT }),
    link({ path: PROGRAMS, to: CURRENT }),
    file({ path: WRAPPER, content: wrapper, mode: '0755', ...keepUnmanaged }),
    ...TOOLS.map((tool) => link({ path: `/usr/sbin/${tool}`, to: WRAPPER })),
    file({ path: '/etc/logrotate.d/rabbitmq-server', content: rotation, mode: '0644', ...keepUnmanaged }),
    file({ path: UNIT, content: unit, mode: '0644', ...keepUnmanaged }, { notify: daemonReload }),
  ];
}

/**
 * A broker that was unpacked by hand usually has a unit of the same name. It may have other paths and limits, so it is replaced
 * only if the user says so.
 */
export const ownUnit = onlyOwnFiles({
  variable: 'rabbit_config_adopt',
  files: (host) => ({
    written: hasTarball(host) ? [UNIT] : [],
    adopted: host.setting(configSettings, 'rabbit_config_adopt'),
  }),
  content: () => unit,
});

const WRITTEN = '# Written by ts-play: changes made here are lost.';

/** Only the broker's user can read the cookie. */
const wrapper = `#!/bin/sh
${WRITTEN}
tool=${PROGRAMS}/bin/\${0##*/}
if [ "$(id -u)" != 0 ]; then exec "$tool" "$@"; fi
cd ${BROKER_HOME}
HOME=${BROKER_HOME} exec runuser -u ${BROKER_USER} -- "$tool" "$@"
`;

const rotation = `${WRITTEN}
/var/log/rabbitmq/*.log {
  weekly
  rotate 20
  missingok
  notifempty
  compress
  delaycompress
}
`;

const unit = `${WRITTEN}
[Unit]
Description=RabbitMQ broker
After=network-online.target epmd.socket
Wants=network-online.target epmd.socket

[Service]
Type=notify
NotifyAccess=all
User=${BROKER_USER}
Group=${BROKER_USER}
UMask=0027
WorkingDirectory=${BROKER_HOME}
LimitNOFILE=65536
TimeoutStartSec=600
Restart=on-failure
RestartSec=10
SyslogIdentifier=rabbitmq
ExecStart=${PROGRAMS}/bin/rabbitmq-server
ExecStop=${PROGRAMS}/bin/rabbitmqctl shutdown

[Install]
WantedBy=multi-user.target
`;
