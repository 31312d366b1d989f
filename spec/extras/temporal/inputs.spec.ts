import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Inputs } from '../../../lib/extras/temporal/protocol.ts';
import { PlaybookInputs } from '../../../lib/extras/temporal/worker/inputs.ts';
import { parseInventory } from '../../../lib/index.ts';
import { importCode } from '../../../lib/load/import-code.ts';
import { openPlaybook } from '../../../lib/load/load-playbook.ts';
import { makePlaybook } from '../../../lib/run/prepare/make.ts';
import { asRun } from '../../../lib/util/as-run.ts';
import { Workplace } from '../../cli/command.ts';

const inventory = parseInventory('all: {hosts: {a: }}', 'i.yml');
const HEAD = `import { randomBytes, randomUUID } from 'node:crypto';
import { execFileSync, execSync, spawnSync } from 'node:child_process';
import helper from 'helper';`;
const atTop = (value: string) => `const name = String(${value}); export default { name, plays: [] };`;
const inMake = (value: string) =>
  `export default { params: { properties: {} }, async make() { await 0; return { name: String(${value}), plays: [] }; } };`;

describe('the inputs of a playbook on Temporal @ci', () => {
  let place: Workplace;
  let count = 0;
  before(() => {
    place = new Workplace();
    mkdirSync(place.path('node_modules/helper'), { recursive: true });
    place.write({
      'node_modules/helper/index.js': `const seed = Math.random() + process.env.INPUT;
module.exports = { now: () => new Date().getTime(), id: () => Math.random(), read: (env) => env.INPUT };`,
      'cloud.js': 'export default [Math.random(), process.env.INPUT];',
    });
  });
  after(() => {
    Reflect.deleteProperty(process.env, 'INPUT');
    place.dispose();
  });

  /** Loads a playbook and an inventory as a worker does. */
  const load = (file: string, variable: string, first?: Inputs, outputs = {}) =>
    asRun(async () => {
      process.env['INPUT'] = variable;
      const inputs = new PlaybookInputs(() => {});
      Object.assign(inputs, { first, outputs });
      const cloud = () => importCode(place.path('cloud.js'), 'inventory', place.path('cache'));
      const [loaded] = await inputs.observe('open', () =>
        Promise.all([openPlaybook(place.path(file)), cloud()]),
      );
      const make = () => inputs.observe('prepare', () => makePlaybook(loaded.playbook, { inventory }));
      const { playbook } = await make();
      await sleep(2);
      const again = (await make().finally(inputs.close)).playbook.name;
      const record: Inputs = JSON.parse(JSON.stringify(inputs.record('source')));
      return { name: playbook.name, again, record, inputs, difference: inputs.difference('source') };
    });
  const written = (code: string) => {
    const file = `site${count++}.js`;
    place.write({ [file]: `${HEAD}\n${code}` });
    return file;
  };

  const RANDOM = /^the value that \S*site\d+\.js:4 generates$/;
  const PROGRAM = /^the output of the program that \S*site\d+\.js:4 starts/;
  const VARIABLE = /^one of the environment variables INPUT/;
  /** An expression, and the difference that a second worker finds. Without a difference, it has the same value. */
  const CASES: readonly (readonly [string, RegExp?])[] = [
    ['helper.now()'],
    ['Date.now()'],
    ['new Date().toISOString() + new Date(5).getTime()'],
    ['performance.now()'],
    ['[1, 2].map(() => performance.now())'],
    ["execSync('echo a', { env: { ...process.env } }) + execSync('echo b')"],
    ['Math.random()', RANDOM],
    ['randomUUID()', RANDOM],
    ["randomBytes(8).toString('hex')", RANDOM],
    ['crypto.getRandomValues(new Uint32Array(2))', RANDOM],
    ['helper.id()', RANDOM],
    ['Array.from({ length: 101 }, () => Date.now())', RANDOM],
    ["execSync('echo $INPUT')", PROGRAM],
    ["execFileSync('printenv', ['INPUT'])", PROGRAM],
    ["spawnSync('printenv', ['INPUT']).stdout", PROGRAM],
    ['process.env.INPUT', VARIABLE],
    ['helper.read(process.env)', VARIABLE],
  ];
  for (const [value, expected] of CASES)
    it(`${expected ? 'differ' : 'are the same'} with ${value}`, async () => {
      for (const code of [atTop, inMake]) {
        const file = written(code(value));
        const first = await load(file, 'one');
        await sleep(2);
        const second = await load(file, 'two', first.record);
        assert.match(second.difference ?? '', expected ?? /^$/);
        assert.equal(second.name === first.name, expected === undefined);
        if (expected !== RANDOM) assert.equal(first.again, first.name);
      }
    });

  it("have a program's earlier output after a restart", async () => {
    for (const value of [
      "execSync('echo $INPUT')",
      "spawnSync('printenv', ['INPUT'], { encoding: 'utf8' }).stdout",
    ]) {
      const file = written(atTop(value));
      const first = await load(file, 'one');
      const second = await load(file, 'two', first.record, structuredClone(first.inputs.outputs));
      assert.deepEqual([second.name, second.difference], ['one\n', undefined]);
      assert.doesNotMatch(JSON.stringify(first.record), new RegExp(btoa('one\n')));
    }
  });

  it("are the same if a program prints the project's directory", async () => {
    const [file, start] = [written(atTop("execSync('pwd -P')")), process.cwd()];
    try {
      process.chdir(place.path('.'));
      const first = await load(file, 'one');
      process.chdir(place.path('node_modules'));
      const second = await load(file, 'one', first.record);
      assert.notEqual(second.name, first.name);
      assert.equal(second.difference, undefined);
    } finally {
      process.chdir(start);
    }
  });

  it('have equal variables only for a reader who has the playbook', async () => {
    const file = written(atTop('process.env.INPUT'));
    const { record } = await load(file, 'password');
    const { difference, inputs } = await load(file, 'password', record);
    assert.equal(difference, undefined);
    assert.match(inputs.difference('a guess of the source') ?? '', VARIABLE);
    assert.doesNotMatch(JSON.stringify(record), /password/);
  });
});
