import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { buildSync } from 'esbuild';
import { Workplace } from './command.ts';

const HELPER = `import { action, sh } from 'ts-play';
interface Removed {
  readonly by: 'the compiler';
}
export const failing = (title: string) =>
  action({ title, run: sh\`exit 3\` }); // helper
`;

/** A comment names the task that its line builds, and the host on which it fails. */
const SITE = `import { action, block, defineFact, definePlaybook, defineRole, defineTask, fail, sh, template, withResult } from 'ts-play';
import { failing } from './helper.ts';
type Removed = {
  readonly by: 'the compiler';
};
const bad = (title: string) => ({ title, run: sh\`exit 3\` });
const good = { title: 'good', run: sh\`:\` };
const fact = () => defineFact({ name: 'f', script: sh\`:\`, parse: () => 0 });
const custom = defineTask({ name: 'custom', title: () => 'custom', fact, diff: () => [{ what: 'x' }], apply: () => sh\`exit 1\` });
const early = action(bad('early')); // early
const role = defineRole({ name: 'own', selfContained: true, steps: [async () => {
  await Promise.resolve();
  const task = action(bad('role')); // role
  return () => [task];
}] });
const cases = {
  helper: () => [failing('helper')],
  early: () => [early],
  loop: () => ['loop'].map((title) =>
    action(bad(title))), // loop
  result: () => withResult(action(good), () => [
    action(bad('result'))]), // result
  block: () => block({ always: [action(good)], tasks: [
    action(bad('block'))] }), // block
  custom: () => [custom({})], // custom
  fail: () => [fail('no', { title: 'fail' })], // fail
  template: () => [template({ source: process.cwd() + '/hosts.yml', path: '/dev/null/x' }, { title: 'template' })], // template
};
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: (host) => cases[host.name]?.() ?? [] },
  { name: 'role', hosts: 'role', roles: [role()] }] });
`;

const CASES = [...linesOf(HELPER, 'helper.ts'), ...linesOf(SITE, 'site.ts')];

function linesOf(source: string, file: string) {
  return source
    .split('\n')
    .flatMap((text, index) =>
      (text.match(/(?<=\/\/ )\w+$/) ?? []).map((name) => ({ name, file, line: index + 1 })),
    );
}

describe('the location of a failed task @ci', () => {
  let place: Workplace;
  before(() => {
    place = new Workplace({ typeCheck: false });
    const hosts = CASES.map(({ name }) => `${name}: {}`).join(', ');
    place.write({
      'hosts.yml': `all: { hosts: { ${hosts} }, vars: { ansible_connection: local } }\n`,
      'helper.ts': HELPER,
      'site.ts': SITE,
    });
  });
  after(() => place.dispose());

  function assertLines(output: string, between = '\\\\?", '): void {
    assert.equal(CASES.length, 9);
    for (const { name, file, line } of CASES)
      assert.match(output, new RegExp(`${name}${between}${place.path(file)}:${line}\\b(?!:)`));
  }

  it('is in the log, the report and the journal', async () => {
    const { stdout, stderr } = await place.run('site.ts', '-i', 'hosts.yml', '--report', 'run.html');
    assertLines(stdout + stderr);
    assert.ok(readFileSync(place.path('run.html'), 'utf8').includes('helper.ts:6'));
    const shown = await place.run('show');
    assertLines(shown.stdout + shown.stderr);
  });

  for (const [outfile, sourcemap] of [
    ['out/site.mjs', 'linked'],
    ['out/site.js', 'inline'],
  ] as const)
    it(`is the line of the source in the events of ${outfile}, whose source map is ${sourcemap}`, async () => {
      const options = { bundle: true, format: 'esm', sourcemap } as const;
      buildSync({
        ...options,
        external: ['ts-play'],
        entryPoints: [place.path('site.ts')],
        outfile: place.path(outfile),
      });
      const { stdout } = await place.run(outfile, '-i', 'hosts.yml', '--output', 'json');
      assertLines(stdout, '\\\\"",[^{}]*"builtAt":"');
    });
});
