import { openConnectionVars, readableVars, type Value } from '../../lib/index.ts';
import { BROKER_SERVICE } from '../domain/rabbitmq/node/commands.ts';
import { isRunning, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { unpackagedText } from '../domain/rabbitmq/node/unpackaged.ts';
import type { Line } from './render.ts';
import type { Seen } from './seen.ts';

/** Connection variables that are copied from the given inventory. The last ones belong to single types of connections. */
const CONNECTION = [
  ...openConnectionVars,
  ...['ansible_ssh_executable', 'ansible_ssh_pkcs11_provider', 'lab_name'],
];

/** The names of a host's login user. */
const USER = ['ansible_user', 'ansible_ssh_user'];

/** How ts-play logs in to a host. */
export function connectionOf(host: string, { hosts, installations }: Seen): readonly Line[] {
  const login = installations.get(host)?.login;
  const given = readableVars(hosts.find(({ name }) => name === host)?.inventoryVars ?? {});
  const copied = CONNECTION.flatMap((name) => {
    const { [name]: value } = given;
    return isPlain(value) ? [copiedLine(name, value)] : [];
  });
  const isKnown = given['ansible_connection'] === 'local' || copied.some(({ name }) => USER.includes(name));
  return [
    ...copied,
    ...(login === undefined || isKnown
      ? []
      : [{ name: 'ansible_user', value: login, from: 'the login of this run' }]),
  ];
}

/** Options of ssh can contain a password, as in `ProxyCommand="sshpass -p …"`. */
function copiedLine(name: string, value: string | number | boolean): Line {
  return typeof value === 'string' && /sshpass|passw/i.test(value)
    ? { name, value: null, from: 'FILL IN the value of the given inventory, which may contain a password' }
    : { name, value, from: 'the given inventory' };
}

/** The variables of a broker that differ from host to host. */
export function hostVars(host: string, { brokers, installations, software, pins }: Seen): readonly Line[] {
  const node = brokers.get(host);
  const installation = installations.get(host);
  const { isEnabled } = installation ?? {};
  const pin = pins?.get(host);
  const unpackaged = node?.foreign;
  // A plugin that is in the file but does not run would be started by site.ts.
  const active = node && isRunning(node) ? node.live?.applications : undefined;
  const plugins = node?.disk.plugins.filter((name) => active?.includes(name) ?? true) ?? [];
  const isRam = node && (node.live ? node.live.ram.includes(node.node) : isRamOnDisk(node));
  return [
    ...(!unpackaged && (!software.has(host) || software.get(host)?.broker?.from === 'package')
      ? []
      : ['rabbit_install', 'erlang_install'].map((name) => ({
          name,
          value: false,
          from: unpackaged
            ? `the broker ${unpackagedText(unpackaged)}`
            : 'there is no package rabbitmq-server',
        }))),
    ...(!unpackaged && pin?.broker !== undefined && pin.content === ''
      ? [
          {
            name: 'rabbit_pin_series',
            value: false,
            from: 'apt has no pin; delete this line to protect RabbitMQ from a release upgrade',
          },
        ]
      : []),
    ...(unpackaged
      ? [{ name: 'rabbit_watchdog', value: false, from: `the broker ${unpackagedText(unpackaged)}` }]
      : []),
    ...(node && isRunning(node) && (unpackaged || node.unit !== 'active' || isEnabled === false)
      ? [{ name: 'rabbit_service', value: 'keep', from: serviceState(node, isEnabled) }]
      : []),
    ...(isRam ? [{ name: 'rabbit_node_type', value: 'ram', from: 'cluster_status' }] : []),
    {
      name: 'rabbit_plugins',
      value: plugins,
      from: unpackaged ? 'enabled_plugins' : '/etc/rabbitmq/enabled_plugins',
    },
  ];
}

function isPlain(value: Value | undefined): value is string | number | boolean {
  return ['string', 'number', 'boolean'].includes(typeof value);
}

function isRamOnDisk({ node, disk }: Snapshot): boolean {
  return disk.members.includes(node) && !disk.disc.includes(node);
}

function serviceState({ unit, foreign: unpackaged }: Snapshot, isEnabled: boolean | undefined): string {
  if (unpackaged) return `the broker ${unpackagedText(unpackaged)}`;
  return unit === 'active'
    ? `the service ${BROKER_SERVICE} does not start at boot`
    : `started by hand; the service ${BROKER_SERVICE} is ${unit}${isEnabled === false ? ' and does not start at boot' : ''}`;
}
