import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Fact, Gate, GateContext, Playbook } from '../../../../lib/index.ts';
import { Handoffs, handoffContext } from '../../../../lib/run/prepare/steps/handoffs.ts';
import { RunSelection } from '../../../../lib/variables/selection.ts';
import { askBroker, type Snapshot } from '../../../../roles/domain/rabbitmq/node/snapshot.ts';
import { sharedSettings } from '../../../../roles/domain/shared-settings/gate.ts';
import { said } from '../../rabbit-leftovers/machine.ts';
import { planOf } from '../../rabbit-leftovers/site.ts';
import { running } from '../rabbitmq/nodes.ts';
import { listenersOf } from './judge.ts';
import { BROKERS, entriesOf, type Options, type Transition, type World } from './world.ts';

/** The preflight of a run with these options, on the hosts before a transition. */
export class Preflight {
  /** `HOST: FACT` for each query. */
  readonly queries = new Set<string>();
  readonly unreachable = new Set<string>();
  /** Replaces the state of these hosts' brokers, which by default are the running members of one cluster. */
  readonly brokers = new Map<string, Snapshot>();
  readonly context: GateContext;
  readonly #gates: readonly Gate[];

  constructor(playbook: Playbook, transition: Transition, options: Options) {
    const plays = planOf(playbook, transition.to, 'all');
    const selection = new RunSelection(options);
    const uses = plays.flatMap(({ name, play, hosts }) =>
      hosts.flatMap((host) =>
        selection.add(host.name, { name, play, isInLimit: options.hosts?.includes(host.name) ?? true }),
      ),
    );
    const gates = new Set(uses.flatMap((use) => use.gates ?? []));
    this.#gates = [...gates].filter(({ name }) => name.startsWith(sharedSettings.name));
    const viewsOf = (name: string) =>
      plays[0]?.views.group(name).map((host) => ({ ...host, selection: () => selection.of(host.name) }));
    const groups = new Map(['all', 'brokers', 'proxies', 'pair'].map((name) => [name, viewsOf(name)]));
    const group = (name: string) => groups.get(name) ?? [];
    this.context = {
      ...handoffContext(new Handoffs()),
      ...{
        moment: 'preflight',
        check: false,
        roles: [],
        next: group('brokers'),
        playHosts: group('brokers'),
        group,
      },
      query: async (hosts, fact) => {
        for (const { name } of hosts) this.queries.add(`${name}: ${fact.name}`);
        const reached = hosts.filter(({ name }) => !this.unreachable.has(name));
        const replaced = (name: string) =>
          fact.name === askBroker.name ? this.brokers.get(name) : undefined;
        return new Map(
          reached.map(({ name }) => [
            name,
            (replaced(name) as never) ?? cachedAnswer(transition, name, fact),
          ]),
        );
      },
    };
  }

  /** Empty if the run is accepted. */
  async rejection(): Promise<string> {
    const reasons = await Promise.all(this.#gates.map((gate) => gate.check(this.context)));
    return reasons.flat().join('\n');
  }
}

const answers = new WeakMap<Transition, Map<Fact<unknown>, Map<string, unknown>>>();

function cachedAnswer<T>(transition: Transition, host: string, fact: Fact<T>): T {
  const byFact = answers.get(transition) ?? new Map<Fact<unknown>, Map<string, unknown>>();
  const byHost = byFact.get(fact) ?? new Map<string, unknown>();
  answers.set(transition, byFact.set(fact, byHost));
  if (!byHost.has(host)) byHost.set(host, answer(transition, host, fact));
  return byHost.get(host) as T;
}

/** Brokers and the network are simulated. The scripts that read files really run. */
function answer<T>({ before: world, from, version }: Transition, host: string, fact: Fact<T>): T {
  const simulated: Readonly<Record<string, () => unknown>> = {
    'state of the broker': () =>
      running(host, {
        version,
        members: BROKERS.map((name) => `rabbit@${name}`),
        users: entriesOf(world, 'cluster user').map(([, user]) => JSON.parse(user)),
        made: JSON.parse(world.get('cluster record') ?? '{}'),
      }),
    'value of the Erlang cookie': () => fact.parse(said(String(from['erlang_cookie']))),
    'what ts-play made on the host': () =>
      fact.parse(said(world.get(`${host} record`)?.replaceAll(/^/gm, 'made=') ?? '')),
    'IPv4 addresses': () =>
      fact.parse(said(`2: eth0 inet 192.0.2.1${BROKERS.indexOf(host) + 1}/24 scope global eth0`)),
    'recorded cluster addresses': () =>
      fact.parse(said(BROKERS.map((name, at) => `192.0.2.1${at + 1} 192.0.2.0/24 ${name}`).join('\n'))),
    'listeners of plugins': () => listenersOf(world, host),
    'listeners of the broker': () => ({ ...listenersOf(world, host)[0], hasAddress: false }),
    'whether the brokers answer the proxy': () =>
      [...String(fact.script).matchAll(/greet '?([^ ']+)'? '?(\d+)/g)].map(([, address, port]) => {
        const broker = BROKERS.find((_, index) => address === `192.0.2.1${index + 1}`);
        return broker && listenersOf(world, broker).some((each) => each.port === Number(port))
          ? undefined
          : 'refused';
      }),
  };
  const simulate = simulated[fact.name];
  return simulate ? (simulate() as T) : fact.parse(said(outputOf(fact.script.reveal(), world, host)));
}

const outputs = new Map<string, string>();

/** Runs a script in a directory with the host's files. */
function outputOf(script: string, world: World, host: string): string {
  const files = entriesOf(world, `${host} file`).filter(([path]) =>
    script.includes(path.split('/', 3).join('/')),
  );
  const key = JSON.stringify([script, files]);
  const known = outputs.get(key);
  if (known !== undefined) return known;
  const root = mkdtempSync(join(tmpdir(), 'ts-play-host-'));
  const moved = (text: string) => text.replaceAll(/\/(etc|run|var)\//g, `${root}$&`);
  for (const [path, text] of [...files, ['/run/haproxy/haproxy.pid', '1']]) {
    mkdirSync(dirname(root + path), { recursive: true });
    writeFileSync(root + path, moved(text ?? ''));
  }
  const output = spawnSync('sh', ['-c', moved(script)], { encoding: 'utf8' }).stdout.trimEnd();
  rmSync(root, { recursive: true });
  outputs.set(key, output);
  return output;
}
