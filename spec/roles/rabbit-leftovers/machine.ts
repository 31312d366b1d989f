import { readFileSync } from 'node:fs';
import { type Reply, Secret, type Task } from '../../../lib/index.ts';
import { trafficText } from '../../../lib/tasks/system/firewall/rules.ts';
import { type Firewall, firewallsFact } from '../../../lib/tasks/system/firewall/state.ts';
import { askMade, HOST_RECORD } from '../../../roles/domain/ownership/on-host.ts';
import { WRITTEN } from '../../../roles/domain/rabbitmq/node/config-files.ts';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { WATCHDOG } from '../../../roles/domain/settings/watchdog.ts';
import { DETECTOR_HEADER } from '../../../roles/rabbit-config/partition-files.ts';
import { ADVANCED, CONF, ENV, INTER_NODE, PARTITIONS } from '../../../roles/rabbit-config/paths.ts';
import { statesOf } from '../../resources.ts';
import { callsIn } from '../domain/rabbitmq/calls.ts';
import { running } from '../domain/rabbitmq/nodes.ts';
import type { Metadata } from './metadata.ts';

export const said = (stdout: string): Reply => ({ code: 0, stdout, stderr: '' });

const MEMBERS = ['rabbit@one', 'rabbit@two', 'rabbit@three'];
const NO_RULES = firewallsFact.parse(said('== ufw\nENABLED=yes\nrunning\n== IPv4\n'));
/** By task type, the state of a host that lacks the item. */
const MISSING: Readonly<Record<string, object>> = {
  file: { entry: { kind: 'absent' } },
  user: { missing: [] },
  group: {},
  sysctl: { running: '0' },
};

/** The script that creates each item. Only its lines for the record count, which follow from the title. */
const creating = new Map<string, string>();

/** Planning a firewall takes long, and most runs plan the same. By the rules before, and the task. */
const planned = new Map<string, { readonly state: readonly Firewall[]; readonly script: string }>();

/**
 * A simulated host with a running broker and a firewall. Tasks that record or remove something assess its state and write their scripts
 * as on a real host. Of the others, their desired states are kept.
 */
export class Machine {
  readonly files = new Map<string, string>();
  readonly states = new Map<string, string>();
  readonly plugins = new Set<string>();
  /** The lines of its record. */
  readonly record = new Set<string>();
  firewalls = NO_RULES;
  /** Before the first run, its broker sees no other. */
  isConnected = false;
  readonly name: string;
  readonly metadata: Metadata;

  constructor(name: string, metadata: Metadata) {
    this.name = name;
    this.metadata = metadata;
  }

  get rules(): readonly string[] {
    return this.firewalls.flatMap(({ chains }) =>
      chains.flatMap(({ rules }) => rules.map((each) => trafficText(each))),
    );
  }

  get snapshot(): Snapshot {
    return running(this.name, {
      ...this.metadata.live,
      members: MEMBERS,
      up: this.isConnected ? MEMBERS : [`rabbit@${this.name}`],
      applications: ['rabbit', ...this.plugins],
      partitionHandling: this.states.get('rabbitmq partition handling') ?? 'ignore',
    });
  }

  get recordReply(): Reply {
    return said([...this.record].map((row) => `made=${row}`).join('\n'));
  }

  /** What the fact `askPartitionFiles` prints. */
  get configReply(): Reply {
    const firstLine = (path: string) => this.files.get(path)?.split('\n')[0];
    const rows = [...this.files].flatMap(([path, text]) => {
      const [, handling] = /^cluster_partition_handling = (\w+)/m.exec(text) ?? [];
      const [, tick] = /^net_ticktime = (\d+)/m.exec(text) ?? [];
      return [
        handling && (path === PARTITIONS ? `ours=${handling}` : `other=${handling} ${path}`),
        tick && `tick=${tick} ${path}`,
        [CONF, ADVANCED].includes(path) && firstLine(path)?.includes(WRITTEN) && `written=${path}`,
        path === ADVANCED && `detector=${firstLine(path) === DETECTOR_HEADER ? 'ours' : 'unset'}`,
        path === CONF && /^default_queue_type/m.test(text) && 'queue-type',
        path === ENV && /quorum_cluster_size \d+/.exec(text)?.[0].replace(/\D+/, 'members='),
        path === WATCHDOG && `watchdog=yes ${firstLine(path)}`,
      ];
    });
    return said(rows.filter(Boolean).join('\n'));
  }

  /** What the fact `askPrivatePorts` prints. */
  get privatePortsReply(): Reply {
    const [, address] = /^ERL_EPMD_ADDRESS=(.*)/m.exec(this.files.get(ENV) ?? '') ?? [];
    return said(address === undefined ? '' : `recorded=${address}\nepmd-unit=yes`);
  }

  get hasInterNode(): boolean {
    return this.files.get(ENV)?.includes(INTER_NODE) ?? false;
  }

  apply(task: Task): void {
    const [want] = (task.given?.() ?? []) as readonly Readonly<Record<string, unknown>>[];
    const state = this.#stateFor(task, want ?? {});
    if (task.type === 'firewall') this.#applyRules(task);
    else if (task.type === 'file') this.#write(task, want ?? {});
    else if (task.type === 'line' || task.type === 'replace') this.#edit(task, String(want?.['path']));
    else if (state !== undefined) this.#perform(task, state);
    else if (!task.wait && !task.always) this.#manage(task);
  }

  /** The state that a task of the broker, or of the record, reads. */
  #stateFor({ type }: Task, { vhost }: Readonly<Record<string, unknown>>): unknown {
    if (type === 'rabbit-entity') return this.metadata.entities;
    if (type === 'made-on-host') return askMade.parse(this.recordReply);
    if (type.startsWith('rabbit-plugins-')) return { enabled: [...this.plugins], running: {} };
    if (type === 'rabbit-default-queue-type') {
      const set = this.metadata.live.defaultQueueTypes?.[String(vhost)];
      return { running: true, exists: set !== undefined, set, held: { total: 0 } };
    }
    return /^(made-in-cluster|rabbit-(.*policy|cluster-name|user|plugins))$/.test(type)
      ? this.snapshot
      : undefined;
  }

  #perform(task: Task, state: unknown): void {
    const assessment = task.assess(said(''), [], { state });
    if (assessment.changes.length > 0) this.#run(assessment.apply().script.reveal());
  }

  #run(script: string): void {
    for (const call of script.includes('Envelope@') ? callsIn(script) : []) {
      const [name, names] = call;
      if (name === 'plugins:enable') for (const each of names as string[]) this.plugins.add(each);
      if (name === 'plugins:disable') for (const each of names as string[]) this.plugins.delete(each);
      this.metadata.take(call);
    }
    for (const row of script.includes(HOST_RECORD) ? script.split('\n') : []) {
      if (row.includes('echo 0 >/proc/sys/'))
        for (const name of row.match(/net\/[\w/]+/g) ?? [])
          this.states.delete(`sysctl ${name.replaceAll('/', '.')}`);
      for (const entry of row.includes(HOST_RECORD) ? (row.match(/[12] \{.*?\}/g) ?? []) : [])
        this.record[row.includes('>>') ? 'add' : 'delete'](entry);
    }
  }

  #manage(task: Task): void {
    const states = textsOf(task);
    const isNew = states.some(([item]) => !this.states.has(item));
    if (isNew) this.#create(task);
    for (const [item, value] of states) this.states.set(item, value);
  }

  #create(task: Task): void {
    const state = MISSING[task.type];
    if (state === undefined) return;
    if (!creating.has(task.title))
      creating.set(task.title, task.assess(said(''), [], { state }).apply().script.reveal());
    this.#run(creating.get(task.title) ?? '');
  }

  #write(task: Task, { content, source, state }: Readonly<Record<string, unknown>>): void {
    const [[item, desired] = ['', '']] = textsOf(task);
    const path = item.replace(/^file /, '');
    if (state === 'absent') {
      this.files.delete(path);
      this.states.delete(item);
      return;
    }
    if (!this.files.has(path)) this.#create(task);
    const text = source === undefined ? (content ?? desired) : readFileSync(String(source), 'utf8');
    this.files.set(path, text instanceof Secret ? text.reveal() : String(text));
  }

  #edit(task: Task, path: string): void {
    const text = this.files.get(path) ?? '';
    const entry = { kind: 'file', mode: 0o644, uid: 0, gid: 0 };
    const after = task.assess(said(''), [], { state: { entry, text } }).changes[0]?.text?.after;
    if (after === undefined) return;
    this.#perform(task, { entry, text });
    this.files.set(path, after);
  }

  #applyRules(task: Task): void {
    const key = [task.title, ...this.rules].join();
    if (!planned.has(key)) {
      const assessment = task.assess(said(''), [], { state: this.firewalls });
      const script = assessment.changes.length > 0 ? assessment.apply().script.reveal() : '';
      planned.set(key, { state: assessment.after?.()?.state as readonly Firewall[], script });
    }
    this.firewalls = planned.get(key)?.state ?? NO_RULES;
    this.#run(planned.get(key)?.script ?? '');
  }
}

/** The name and the desired state of each resource. */
function textsOf(task: Task): readonly (readonly [string, string])[] {
  return Object.entries(statesOf(task)).map(([name, state]) => [
    name,
    typeof state === 'string' ? state : JSON.stringify(state),
  ]);
}
