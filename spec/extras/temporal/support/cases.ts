// Random playbooks, as data that `PLAYBOOK` makes plays of.
import type { RunRequest } from '../../../../lib/model/results/run-request.ts';

export const HOSTS = 7;

/** `h7` is never reachable. */
export const INVENTORY = `all:
  vars: { ansible_connection: local }
  hosts:
    h[1:${HOSTS - 1}]:
    h${HOSTS}: { ansible_connection: absent }
  children:
    up: { hosts: { 'h[1:${HOSTS - 1}]': } }
    odd: { hosts: { h1: , h3: , h5: } }
`;

/** Moves three hosts to another zone. */
export const ZONES = 'west: { hosts: { h2: , h5: , h7: }, vars: { ts_play_queue: west } }';

/** Gives each host its own markers and pruning records. */
export const SEPARATE = `up: { hosts: { 'h[1:${HOSTS - 1}]': { ansible_connection: separate } } }`;

/** Each task that runs appends a line to `log`. */
export const PLAYBOOK = `import { readFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { Readable } from 'node:stream';
import { action, block, connectLocal, defineConnection, defineFact, defineHandoff, defineParametricPlaybook, definePlay, defineRole, directory, file, flushHandlers, line, parallel, PlayError, pruned, sh, template, withResult, type Play, type Task } from 'ts-play';

interface Item { kind: string; on: string[] }
const count = defineHandoff<number>({ name: 'count', from: 'the role', scope: 'run' });
const kernel = defineFact({ name: 'kernel', script: sh\`uname\`, parse: ({ stdout }) => stdout });
// An async task function that can reach this option would keep its play on one worker.
const TURN = { oneAtATime: 'turn' };
const absent = defineConnection({
  names: ['absent'],
  prepare: () => ({ user: '', open: () => Promise.reject(new PlayError({ kind: 'unreachable', what: 'it is switched off' })) }),
});

export default defineParametricPlaybook({
  name: 'random',
  params: { type: 'object', additionalProperties: false, required: ['out'], properties: { out: { type: 'string', description: 'folder' } } },
  make({ params: { out } }) {
    const { plays, lock, isParallel } = JSON.parse(readFileSync(out + '/../case.json', 'utf8'));
    const separate = defineConnection({
      names: ['separate'],
      prepare: ({ host: { name } }) => ({ user: userInfo().username, open: async () => {
        const local = connectLocal();
        const rewrite = (chunk: Uint8Array) => Buffer.from(Buffer.from(chunk).toString('latin1')
          .replaceAll('[ -O /var/lib ]', 'true')
          .replaceAll('/var/lib/ts-play-pruned', out + '/../hosts/' + name + '/ts-play-pruned')
          .replaceAll('/var/lib/ts-play/owed', out + '/../hosts/' + name + '/owed'), 'latin1');
        return {
          run: (command, options) => local.run(command, { ...options, stdin: (options?.stdin ?? []).map((part) => (part instanceof Readable ? part.map(rewrite) : part)) }),
          close: () => local.close(),
        };
      } }),
    });
    const tasksOf = (step: string, items: Item[], host: string, turn = {}, facts?: () => unknown): Task[] =>
      items.flatMap(({ kind, on }, at): readonly Task[] => {
        const title = step + '.' + at + ' ' + kind;
        const log = sh\`echo \${step + ' ' + host + ' ' + kind} >> \${out}/log\`;
        const failing = (options = {}) => action({ title, run: sh\`\${log}; [ \${String(on.includes(host))} = false ]\` }, options);
        const home = out + '/' + host;
        switch (kind) {
          case 'fail': return [failing()];
          case 'ignored': return [failing({ ignoreFailure: true })];
          case 'rescued': return block({ tasks: [failing()], rescue: [action({ title: 'rescue', run: log })] });
          case 'folder': return [directory({ path: home })];
          case 'line': return [line({ path: home + '/lines', line: 'of ' + on[0], create: true })];
          case 'notify': return [file({ path: home + '-' + step + at, content: title }, { notify: { name: 'handler of ' + home + title, script: log } }), flushHandlers()];
          case 'pruned': return pruned({ name: on[0] ?? '', tasks: on.slice(1).map((name) => file({ path: home + '-' + name, content: name })) });
          case 'moved': return on.map((name) => file({ path: home + '-' + name, content: name }));
          case 'conf': return [file({ path: home + '-conf', content: 'conf' }, { notify: on.map((name) => ({ name, script: sh\`[ -e \${out}/../hosts/repaired ]\` })) })];
          case 'stuck': return block({ tasks: [file({ path: home + '-stuck', content: '' }, { notify: { name: 'stuck', script: sh\`false\` } }), flushHandlers()], rescue: [action({ title: 'rescue', run: log })] });
          case 'hosts': return [template({ source: 'hosts.j2', path: home + '-hosts' })];
          case 'tagged': return [action({ title, run: log }, { tags: ['some'] })];
          case 'once': return [action({ title, run: log }, { once: true })];
          case 'own': return on.includes(host) ? [] : [action({ title: on.length > 0 ? title : host, run: log }, { once: true })];
          case 'migrate': return [failing({ once: true })];
          case 'on': return [action({ title, run: log }, { on: 'h2' })];
          case 'turns': return [action({ title, run: log }, turn)];
          case 'count': return [action({ title, run: sh\`n=$(cat \${out}/count 2>/dev/null || echo 0); sleep 0.2; echo $((n + 1)) > \${out}/count\` }, { on: 'h2' })];
          case 'peer': return [template({ source: 'peer.j2', path: home + '-peer' })];
          case 'ask': return withResult(action({ title, run: sh\`\${log}; echo \${host}\` }), ({ stdout }) => [
            action({ title: title + ' after ' + stdout, run: log }, { once: on.length > 1 }),
          ]);
          case 'facts': return facts?.() ? [action({ title, run: log }, { once: on.length > 1 })] : [];
          default: return [action({ title, run: sh\`\${log}; echo \${title}\` })];
        }
      });
    const made: Play[] = plays.map(({ steps, tasks, hasUndo, hasGate, hasQuery, only, handoff, ...rest }: Record<string, never>, at: number): Play => ({
      ...(rest as {}),
      name: 'p' + at,
      hosts: rest.hosts ?? 'all',
      roles: [defineRole({
        name: 'role', prefix: 'role_', description: 'random', vars: { type: 'object', additionalProperties: false, properties: {} },
        appliesTo: ({ name }) => !only || String(only).includes(name),
        steps: [
          ...((steps ?? []) as Item[][]).map((items, step) => () => (host: { name: string }) => tasksOf('p' + at + 's' + step, items, host.name, TURN)),
          ...(handoff ? [async (context: import('ts-play').StepContext<unknown>) => {
            const before = await context.received(count, () => 0);
            context.handOff(count, before + context.hosts.length);
            return () => [action({ title: 'after ' + before + ' of ' + context.hosts.length, run: sh\`:\` })];
          }] : []),
        ],
      })()],
      tasks: (host) => tasksOf('p' + at + 'own', tasks ?? [], host.name, TURN, () => host.facts.os),
      ...(hasQuery ? definePlay({ name: 'p' + at, hosts: rest.hosts ?? 'all', tasks: async ({ name, query }) => ((await query(kernel)) ? tasksOf('p' + at + 'own', tasks ?? [], name) : []) }) : {}),
      ...(hasUndo ? { undo: (host: { name: string }) => tasksOf('p' + at + 'undo', [{ kind: 'log', on: [] }, { kind: 'once', on: [] }], host.name) } : {}),
      ...(hasGate ? { gates: [{ name: 'not h5', check: async ({ next }) => (next.some(({ name }) => name === 'h5') ? ['h5 is next'] : []) }] } : {}),
    }));
    return { plays: isParallel ? [...parallel({ name: 'idle', hosts: 'h1', tasks: () => [] }, ...made.slice(0, 1)), ...made.slice(1)] : made, connections: [absent, separate], ...(lock && { lock }) };
  },
});
`;

export interface Case {
  readonly plays: readonly Readonly<Record<string, unknown>>[];
  /** A local run of these plays comes first, in which the handlers of `conf` fail. */
  readonly before?: Case['plays'];
  readonly lock?: unknown;
  readonly isParallel: boolean;
  readonly request: Partial<RunRequest>;
  readonly slice: number;
}

/** Numbers from 0 to before 1. */
export function randomOf(seed: number): () => number {
  let state = Math.imul(seed, 0x9e3779b1);
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    const mixed = Math.imul(state ^ (state >>> 15), state | 1);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** The same seed gives the same case. */
export function caseOf(seed: number): Case {
  const random = randomOf(seed);
  const pick = <T>(...all: readonly [T, ...T[]]): T => all[Math.floor(random() * all.length)] ?? all[0];
  const some = <T>(most: number, make: () => T) =>
    Array.from({ length: 1 + Math.floor(random() * most) }, make);
  const maybe = <T>(chance: number, value: T) => random() < chance && value;
  const item = () => ({
    kind:
      maybe(0.02, 'turns') ||
      maybe(0.3, pick('once', 'once', 'on', 'count', 'ask', 'ask', 'peer')) ||
      pick(
        'log',
        'log',
        'fail',
        'fail',
        'ignored',
        'rescued',
        'folder',
        'folder',
        'line',
        'notify',
        'tagged',
        'facts',
      ),
    on: some(2, () => `h${1 + Math.floor(random() * (HOSTS - 1))}`),
  });
  const play = () => ({
    hosts: pick('all', 'up', 'up', 'up', 'odd', 'up:!odd'),
    steps: some(2, () => some(2, item)),
    tasks: some(2, item),
    ...maybe(0.35, { serial: pick<unknown>(2, 4, '50%', [1, 4]) }),
    // With `free`, it depends on their speed which hosts a failure stops.
    ...(maybe(0.35, { maxFailed: pick<unknown>(0, 1, 2, '40%') }) || maybe(0.2, { strategy: 'free' })),
    // Without the declaration, it also depends on their speed where the other hosts stop.
    ...maybe(0.25, { anyErrorsFatal: true, allow: ['change-after-failure'] }),
    ...(seed % 2 === 0 && { ignoreUnreachable: true }),
    ...maybe(0.2, { always: true }),
    ...maybe(0.2, { order: pick('reverse_inventory', 'reverse_sorted') }),
    ...maybe(0.25, { hasUndo: true }),
    ...maybe(0.05, { hasGate: true }),
    ...maybe(0.1, { handoff: true }),
    ...maybe(0.2, { hasQuery: true }),
    ...maybe(0.15, { only: 'h4 h5 h6' }),
  });
  return {
    plays: [play(), ...some(2, play)],
    ...maybe(0.05, { lock: { name: `lock-${seed}`, hosts: 'h1' } }),
    isParallel: random() < 0.05,
    request: {
      ...(seed % 3 !== 0 && { inventory: ['inventory.yml', 'zones.yml'] }),
      ...(maybe(0.15, { check: true }) || maybe(0.08, { drift: true })),
      ...maybe(0.2, { limit: pick('!h1', 'h2,h3,h4,h5') }),
      ...(maybe(0.08, { skipTags: ['untagged'] }) || maybe(0.04, { roles: ['role'] })),
    },
    slice: pick(2, 2, 3, 4),
  };
}

/** A playbook whose blocks and pending handler have stayed, moved or left since the last run. */
export function leftoverCaseOf(seed: number): Case {
  const random = randomOf(seed);
  const pick = <T>(...all: readonly [T, ...T[]]): T => all[Math.floor(random() * all.length)] ?? all[0];
  const item = (kind: string, ...on: readonly string[]) => ({ kind, on });
  const play = (hosts: string, ...tasks: readonly unknown[]) => ({ hosts, tasks: tasks.flat() });
  const [team, jobs, conf] = [
    item('pruned', 'team', 'ann', 'bob'),
    item('pruned', 'jobs', 'job'),
    item('conf', 'reload'),
  ];
  const request = pick<Case['request']>({}, {}, { limit: '!h1' }, { tags: ['some'] }, { skipTags: ['some'] });
  return {
    before: [play('odd', team), play('odd', jobs, conf)],
    plays: [
      play(
        'odd',
        item('tagged'),
        pick<unknown>([], team, item('pruned', 'team', 'ann'), item('moved', 'ann')),
      ),
      {
        ...play('odd', pick<unknown>([], [], conf, item('conf'), item('conf', 'renamed'))),
        ...pick({}, { serial: 2 }, { hasGate: true, hosts: 'h1,h3' }),
      },
      play(
        pick('odd', 'h1,h3'),
        pick<unknown>([], jobs),
        pick<unknown>([], [], [], item('fail', 'h3'), item('stuck')),
      ),
      play('h3,h5', item('tagged')),
    ],
    isParallel: false,
    request: {
      inventory: ['inventory.yml', 'separate.yml'],
      ...request,
      ...(seed % 2 === 1 && { drift: true }),
    },
    slice: pick(1, 2, 3),
  };
}
