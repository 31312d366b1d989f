import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { Workplace } from './command.ts';

describe('a form that ts-play does not support @ci', function () {
  this.timeout(120_000);
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace({ typeCheck: false, inProcess: true });
    mkdirSync(place.path('plays'));
    place.write({ 'hosts.yml': 'all: { hosts: { here: { ansible_connection: local } } }' });
  });
  afterEach(() => place.dispose());

  async function run(play: string, head = '', ...args: readonly string[]): Promise<string> {
    place.write({
      'plays/site.mjs': `import * as t from 'ts-play'; ${head}
export default { plays: [{ name: 'p', hosts: 'all', ${play} }] };`,
    });
    const { code, stdout, stderr } = await place.run('plays/site.mjs', '-i', 'hosts.yml', ...args);
    return `${code} ${stdout} ${stderr}`.replaceAll(/\s+/g, ' ');
  }

  it('is an error for a task type with probe and parse', async () => {
    const type = "{ name: 'x', title: () => 'x', probe: () => t.sh`:`, parse: () => 1, diff: () => [] }";
    assert.match(
      await run(`tasks: [t.defineTask(${type})({})]`),
      /^1 .*type x .*replace probe and parse with fact/,
    );
  });

  it('is an error for a source in the working directory, with a repair that works', async () => {
    place.write({ motd: 'hello' });
    const copy = (source: string) => `tasks: [t.file({ path: '${place.path('out')}', source: ${source} })]`;
    const repair = 'resolve(workingDirectory(), "motd")';
    const output = await run(copy("'motd'"));
    assert.ok(output.startsWith('1 ') && output.includes(repair), output);
    assert.equal(existsSync(place.path('out')), false);
    const imports = "import { resolve } from 'node:path'; import { workingDirectory } from 'ts-play';";
    assert.match(await run(copy(repair), imports), /^0 /);
    assert.equal(readFileSync(place.path('out'), 'utf8'), 'hello');
  });

  it('is an error for an operation that is imported as a role', async () => {
    const head = "import { rabbitStart } from 'ts-play/roles/rabbit-start';";
    assert.match(await run('roles: [rabbitStart()]', head), /^1 .*ts-play\/operations\/rabbit-start/);
  });

  it('is an error for a variable that a parameter has replaced', async () => {
    const group = (vars: string) =>
      `brokers: { hosts: { here: { ansible_connection: local } }, vars: { ${vars} } }`;
    for (const [vars, ...args] of [['start_within: 5'], ['', '-e', 'rabbit_start_within=5']]) {
      place.write({ 'hosts.yml': group(vars ?? '') });
      const { code, stderr } = await place.run(
        'start-cluster.ts',
        '-i',
        'hosts.yml',
        '--syntax-check',
        ...args,
      );
      assert.equal(code, 1, stderr);
      assert.match(stderr, /start_within is no longer a variable: it was replaced by the parameter within/);
    }
  });
});
