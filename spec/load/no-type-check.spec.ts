import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { Workplace } from '../cli/command.ts';

describe('--no-type-check @ci', () => {
  let place: Workplace;
  const plays = (content: string): string =>
    `[{ name: 'p', hosts: 'all', tasks: [file({ path: '${place.path('out')}', content: ${content} })] }]`;
  beforeEach(() => {
    place = new Workplace();
    const mistake = "const text: number = 'unchecked';";
    place.write({
      'ts-play.config.ts': `${mistake}\nexport default { inventory: 'hosts.ts' };`,
      'hosts.ts': `${mistake}\nexport default () => ({ all: { hosts: { here: { ansible_connection: 'local' } } } });`,
      'site.ts': `import { definePlaybook, file } from 'ts-play';\n${mistake}\nexport default definePlaybook({ plays: ${plays('text')} });`,
    });
  });
  afterEach(() => place.dispose());

  async function written(...args: readonly string[]): Promise<string> {
    const { code, stderr } = await place.run(...args);
    assert.equal(code, 0, stderr);
    return readFileSync(place.path('out'), 'utf8');
  }

  it('runs with type errors in the playbook, the inventory and the configuration', async () => {
    assert.equal(await written('site.ts', '--no-type-check'), 'unchecked');
  });

  it("is implied by Yarn's Plug'n'Play, with a warning", async () => {
    place.write({ 'pnp.cjs': "process.versions.pnp = '3';" });
    const { argv, options } = place.commandLine('site.ts');
    const [node = '', ...args] = argv;
    const { status, stderr } = spawnSync(node, ['-r', './pnp.cjs', ...args], {
      ...options,
      encoding: 'utf8',
    });
    assert.equal(status, 0, stderr);
    assert.equal(stderr.match(/nodeLinker:\s+node-modules/g)?.length, 1, stderr);
  });

  it('is kept by a plan', async () => {
    await place.run('plan', 'site.ts', '--no-type-check', '-o', 'plan.json');
    assert.equal(await written('apply', 'plan.json'), 'unchecked');
  });

  it("still sets a playbook's parameter of that name", async () => {
    place.write({
      'site.ts': `import { defineParametricPlaybook, file } from 'ts-play';
export default defineParametricPlaybook({
  name: 'build',
  params: { type: 'object', additionalProperties: false, properties: { type_check: { type: 'boolean', default: true, description: 'Run tsc.' } } },
  make: ({ params }) => ({ plays: ${plays('String(params.type_check)')} }),
});`,
    });
    assert.equal(await written('site.ts', '--no-type-check'), 'false');
  });
});
