import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { connectLocal } from '../lib/connection/local.ts';
import { parseInventory } from '../lib/inventory/load.ts';
import { run } from '../lib/job/run.ts';
import { loadPlaybook } from '../lib/load/load-playbook.ts';
import { typeCheck } from '../lib/load/type-check.ts';
import { packageRoot } from '../lib/util/package.ts';
import { shipped } from '../roles/program/main.ts';
import { Workplace } from './cli/command.ts';
import { MAIN_ROLES, manualPages } from './support/manual.ts';

/** Checks that the TypeScript examples in the documentation compile. spec/manual/terminal.spec.ts runs the first playbook. */
describe('the examples in the documentation @ci', () => {
  let folder: string;
  const place = new Workplace();
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-docs-'));
  });
  after(() => {
    rmSync(folder, { recursive: true, force: true });
    place.dispose();
  });

  function examples(document: string): readonly string[] {
    const text = readFileSync(join(packageRoot, document), 'utf8');
    return [...text.matchAll(/^```ts\n([\s\S]*?)^```/gm)].map(([, code = '']) => code);
  }

  function written(document: string): readonly string[] {
    return examples(document).map((code, index) => {
      const name = document.replaceAll(/[^a-z]/gi, '-');
      // Examples of several files begin with the path of each.
      const [, path = `${name}-${index}.ts`] = /^\/\/ (\S+\.ts)\n/.exec(code) ?? [];
      const file = join(folder, name, path);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, code);
      return file;
    });
  }

  it('compile', async () => {
    // The examples of these pages need generated types or Temporal's SDK, and have dedicated specs.
    const pages = manualPages().filter((page) => !/guide\/(porting|temporal)\.md/.test(page));
    const files = ['README.md', ...pages, ...MAIN_ROLES.map((name) => `roles/${name}/README.md`)].flatMap(
      written,
    );
    assert.ok(files.length >= 4);
    await typeCheck(files, join(folder, 'cache'));
  });

  it('for people who know Ansible run as they are', async () => {
    const text = readFileSync(join(packageRoot, 'docs/start/from-ansible.md'), 'utf8');
    // A file begins with its name; the playbook in YAML is for Ansible.
    for (const [, name = '', code = ''] of text.matchAll(/^```\w+\n((?:#|\/\/) \S+\n)([\s\S]*?)^```/gm))
      place.write({ [name.replace(/^\S+ /, '').trim()]: code });
    const commands = [...text.matchAll(/^npx ts-play (.*)$/gm)].map(([, line = '']) => line);
    assert.ok(commands.length >= 3);
    for (const line of commands) {
      const args = [...line.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, word]) => quoted ?? word ?? '');
      // Their hosts don't exist.
      const { code, stdout, stderr } = await place.run(...args, '--list-hosts');
      assert.equal(code, 0, stderr);
      assert.match(stdout, /web2\.example\.org/, line);
      assert.doesNotMatch(stdout, /web3/, line);
    }
  });

  it('are reported when they don’t', async () => {
    const file = join(folder, 'wrong.ts');
    writeFileSync(file, (examples('README.md')[0] ?? '').replace("hosts: 'web'", 'hosts: 5'));
    await assert.rejects(typeCheck([file], join(folder, 'cache')), /number/);
  });

  it('include a playbook in the README that returns tasks for every host', async () => {
    const file = written('README.md').find((path) => path.endsWith('/web.ts')) ?? '';
    const { playbook } = await loadPlaybook(file, join(folder, 'cache'), shipped);
    const inventory = parseInventory(
      'web:\n  vars:\n    ansible_become: false\n  hosts:\n    web1:\n    web2:\n      port: 8080\n',
      'hosts.yml',
    );
    const titles: string[] = [];
    await run(playbook, {
      inventory,
      check: true,
      onEvent: (event) => {
        if (event.type === 'role') titles.push(...event.tasks.map((task) => `${event.host} ${task}`));
      },
      connect: async () => connectLocal(),
    });
    assert.equal(titles.length, 8);
    assert.ok(titles.includes('web1 service nginx started'), titles.join('\n'));
  });
});
