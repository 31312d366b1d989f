import { type Script, sh } from '../../../../lib/index.ts';
import type { MetadataEdit } from '../entities/edits.ts';
import type { Named, Policy } from '../entities/entities.ts';
import { tool } from '../node/commands.ts';
import { findBroker } from '../node/process.ts';
import { brokerWord, brokerWriter } from './call.ts';

/** Operator policies limit what normal policies can set. */
export type PolicyKind = 'policy' | 'operator policy';

/** A quorum queue or a stream. */
export type Replicated = Named & { readonly type: string };

/** By their long names. An option that is undefined or false is left out. */
type Options = Readonly<Record<string, string | number | boolean | undefined>>;

/** The arguments of a RabbitMQ tool, in a form in which it takes no value for an option. */
function argumentsOf(verb: string, values: readonly string[], options: Options = {}): readonly string[] {
  const given = Object.entries(options).filter(([, value]) => value !== undefined && value !== false);
  return [
    '-q',
    verb,
    ...given.map(([name, value]) => (value === true ? `--${name}` : `--${name}=${value}`)),
    ...(values.some((value) => /^-./s.test(value)) ? ['--'] : []),
    ...values,
  ];
}

const commandsOf =
  (name: string) =>
  (verb: string, values: readonly string[] = [], options: Options = {}): Script =>
    tool(name, ...argumentsOf(verb, values, options));

/**
 * A package's broker needs the distribution's script: it knows the plugin directories, which RabbitMQ's own script on Debian 13
 * does not. Unlike the distribution's other scripts it runs as root and passes its arguments on unchanged.
 */
function pluginsTool(verb: string, names: readonly string[], isUnpackaged: boolean): Script {
  return isUnpackaged
    ? tool('rabbitmq-plugins', ...argumentsOf(verb, names))
    : sh`LC_ALL=C.UTF-8 /usr/sbin/rabbitmq-plugins ${argumentsOf(verb, names)} 9>&-`;
}

const PUBLIC = { isPublic: true };
const applicationState = brokerWord<[]>('cluster:state');
const ctl = commandsOf('rabbitmqctl');
const queues = commandsOf('rabbitmq-queues');
const streams = commandsOf('rabbitmq-streams');
const upgrade = commandsOf('rabbitmq-upgrade');

/**
 * The changes of the broker on a host, as shell code. No name in them is ever read as an option or as code.
 *
 * Those of the first group call the running broker, which takes milliseconds, and end their script if they fail. The others are one command
 * of RabbitMQ's tools, which takes about a second: these have checks that differ between versions, or work while the broker is down.
 * `on` is another node that makes the change.
 */
export const writer = {
  /** Makes the edits in order, for the whole cluster. */
  edit: brokerWriter<[edits: readonly MetadataEdit[]]>('edits:make'),
  setPolicy: brokerWriter<[kind: PolicyKind, policy: Policy]>('edits:set_policy', PUBLIC),
  clearPolicy: brokerWriter<[kind: PolicyKind, vhost: string, name: string]>('edits:clear_policy', PUBLIC),
  setClusterName: brokerWriter<[name: string]>('edits:set_cluster_name', PUBLIC),
  setDefaultQueueType: brokerWriter<[vhost: string, type: string]>('edits:set_default_queue_type', PUBLIC),
  enablePlugins: brokerWriter<[names: readonly string[]]>('plugins:enable', PUBLIC),
  disablePlugins: brokerWriter<[names: readonly string[]]>('plugins:disable'),
  /** Waits until the queues work without their members on this node, which may be down. */
  removeMembers: brokerWriter<[queues: readonly Replicated[], node: string]>('queue_members:remove'),
  removeMqttMember: brokerWriter<[node: string]>('mqtt_members:remove', PUBLIC),
  enableStableFlags: brokerWriter<[]>('stable_flags:enable'),
  /** Waits until the quorum queues can handle what new feature flags make the channels send. */
  awaitQueueVersions: brokerWriter<[]>('queue_versions:await'),

  startApp: () => ctl('start_app'),
  stopApp: () => ctl('stop_app'),
  shutdown: () => ctl('shutdown'),
  /** `systemctl start` and `start_app` return after the boot, so the tool is rarely needed for the host's own broker. */
  awaitStartup(seconds: number, on?: string): Script {
    const wait = ctl('await_startup', [], { timeout: seconds, node: on });
    return on === undefined
      ? sh`{ ( ${applicationState()}
[ "$answer" = running ] ) || ${wait}; }`
      : wait;
  },
  /**
   * Starts maintenance mode: the broker closes its clients' connections and transfers its queue leaders. Before 4.2.9 and
   * 4.3.3, a slow channel or federation link can fail the first call with exit code 69.
   */
  drain: () => sh`${upgrade('drain')} || if [ $? = 69 ]; then ${upgrade('drain')}; else false; fi`,
  revive: () => upgrade('revive'),

  join: (node: string, type: 'disc' | 'ram') => ctl('join_cluster', [node], { ram: type === 'ram' }),
  changeNodeType: (type: 'disc' | 'ram') => ctl('change_cluster_node_type', [type]),
  forget: (node: string, { on, offline }: { readonly on?: string; readonly offline?: boolean } = {}) =>
    ctl('forget_cluster_node', [node], { node: on, offline }),
  reset: () => ctl('reset'),
  /** Does not contact the other members. */
  forceReset: () => ctl('force_reset'),

  /** Adds a member on this node to a quorum queue or a stream. */
  addMember: ({ type, vhost, name }: Replicated, node: string) =>
    type === 'stream'
      ? streams('add_replica', [name, node], { vhost })
      : queues('add_member', [name, node], { vhost }),
  /** Adds a member on this node to the quorum queues that match. The tool exits with 0 even if it reports an error for one. */
  grow: (node: string, vhosts: string, names: string) => sh`{
  said=$( ${queues('grow', [node, 'all'], { 'vhost-pattern': vhosts, 'queue-pattern': names, 'errors-only': true })} ) &&
  case $said in *error:*) printf '%s\n' "$said" >&2; false ;; esac
}`,

  /** Also for a broker that is down. */
  enablePluginsByTool: (names: readonly string[], isUnpackaged: boolean) =>
    pluginsTool('enable', names, isUnpackaged),
  /** Enables exactly these plugins. The tool's `disable` would also disable the plugins that depend on the named ones. */
  setPluginsByTool: (names: readonly string[]) => sh`{ ${findBroker}
if [ -n "$broker_pid" ]; then ${pluginsTool('set', names, true)}; else ${pluginsTool('set', names, false)}; fi; }`,
  enableFeatureFlag: (name: string) => ctl('enable_feature_flag', [name]),
  /** Prints the definitions, maybe after warnings. */
  exportDefinitions: () => ctl('export_definitions', ['-']),
};
