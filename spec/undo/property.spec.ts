// TS_PLAY_UNDO_CASES=500 npm run spec -- spec/undo/property.spec.ts takes more cases, and SEED=7 begins with another one.
import assert from 'node:assert/strict';
import { directory, file, line, link, permissions, type Task, touch, tree } from '../../lib/index.ts';
import { quote } from '../../lib/util/sh.ts';
import { eachWorld, type World, withBusyBox } from './world.ts';

const NAMES = ['a', 'b', "it's *", 'x\\y'];
const MODES = ['0600', '0640', '0644', '0700', '0755', '2755'];
const FIRST = Number(process.env['SEED'] ?? 1);
const CASES = Number(process.env['TS_PLAY_UNDO_CASES'] ?? 3);

/** Returns a function that picks an item. */
function picker(seed: number): <T>(items: readonly T[]) => T {
  let state = seed * 7919;
  return <T>(items: readonly T[]) => {
    state = (state * 48271) % 2147483647;
    return items[Math.floor(state / 64) % items.length] as T;
  };
}

function randomCase(world: World, seed: number): readonly Task[] {
  const pick = picker(seed);
  const name = () => Array.from({ length: pick([1, 1, 2, 2, 3]) }, () => pick(NAMES)).join('/');
  const fill = (folder: string, count: number) =>
    Array.from({ length: count }, (_, i) => {
      const make = pick([
        `echo ${folder}-${i} >"$p"; chmod ${pick(MODES)} "$p"`,
        `printf 'k=1\\n\\377\\n' >"$p"`,
        `mkdir "$p"; chmod ${pick(['0700', '0755', '2775'])} "$p"`,
        `ln -s ${quote(pick(NAMES))} "$p"`,
      ]);
      return `p=${folder}/${quote(name())}; ( mkdir -p "\${p%/*}" && [ ! -e "$p" ] && [ ! -L "$p" ] && { ${make}; } ) 2>/dev/null || :`;
    }).join('\n');
  world.sh(`mkdir ../source; ${fill('.', 12)}\n${fill('../source', 4)}`);
  const source = `${world.top}/source`;
  return Array.from({ length: 8 }, (_, i) => {
    const [path, mode, options] = [world.at(name()), pick(MODES), { ignoreFailure: true }];
    return pick([
      () => file({ path, content: `new ${i}\n` }, options),
      () => file({ path, content: '', mode }, options),
      () => file({ path, state: 'absent' }, options),
      () => line({ path, line: `k=${i}`, create: true }, options),
      () => link({ path, to: pick(NAMES), force: true }, options),
      () => directory({ path }, options),
      () => directory({ path, mode: 'go-rx', recurse: true }, options),
      () => directory({ path, state: 'absent', recurse: true }, options),
      () => permissions({ path, mode: pick(['0700', '0755']) }, options),
      () => touch({ path }, options),
      () => tree({ source, path, delete: true }, options),
    ])();
  });
}

describe('undo of a random playbook on a random state', () => {
  const world = eachWorld();
  for (let seed = FIRST; seed < FIRST + CASES; seed += 1) {
    const isBusyBox = seed % 3 === 0;
    it(`gives the first state, with seed ${seed}${isBusyBox ? ' and BusyBox' : ''}`, async () => {
      const tasks = randomCase(world(), seed);
      const first = world().state();
      const options = isBusyBox ? { connect: async () => withBusyBox(world()) } : {};
      // Each task has a play of its own, so that it may contradict the others.
      const { id } = await world().plays(tasks, options);
      if (id === '') return assert.equal(world().state(), first);
      const { exitCode, said } = await world().undo({ id }, options);
      const titles = tasks.map(({ title }) => title).join('\n');
      assert.equal(world().state(), first, `${said}\n${titles}`);
      assert.deepEqual([exitCode, said], [0, '']);
    });
  }
});
