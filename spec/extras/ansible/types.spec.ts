import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { ansibleCommand } from '../../../lib/extras/ansible/commands/ansible.ts';
import { addedModules, installedModules } from '../../../lib/extras/ansible/commands/completion.ts';
import { moduleTypes } from '../../../lib/load/load-code.ts';
import { typeCheck } from '../../../lib/load/type-check.ts';
import { outputOf } from '../../cli/in-process.ts';
import { missingAnsible } from '../../oracle/ansible.ts';
import { AnsibleProject, COLLECTION, LOGIN } from './project.ts';

const FILE = 'ts-play-ansible.d.ts';
const USES = `import { secret } from 'ts-play';
import type { AnsibleModules } from 'ts-play/ansible';
type Database = AnsibleModules['shop.tools.database'];
const use = (args: Database['args']) => args;
use({ name: 'a', password: secret('b'), users: [{ login: secret('c'), limit: 1 }], port: undefined });
use({ db: 'a', state: 'absent', flags: 'a', sync: 'yes', 'any-thing': [1], labels: { a: 1 } });
export const size = (result: Database['result']): number => result.size + (result.tables?.[0]?.rows ?? 0);
export const bare: AnsibleModules['bare']['args'] = { any: 1 };
${[
  "use({ name: 'a', prot: 1 })",
  "use({ state: 'absent' })",
  "use({ name: 'a', state: 'here' })",
  "use({ name: 'a', port: '1' })",
  "use({ name: 'a', flags: ['c'] })",
  "use({ name: 'a', users: [{ login: 'a', limt: 1 }] })",
  "use({ name: 'a', users: [{ limit: 1 }] })",
  "export const typo = (result: Database['result']) => result.siz",
]
  .map((line) => `// @ts-expect-error\n${line};`)
  .join('\n')}
`;

describe('ts-play ansible @ci', function () {
  this.timeout('5m');
  let project: AnsibleProject;
  const ansible = (...args: readonly string[]) =>
    project.within(() => outputOf(project, ansibleCommand, ...args));

  before(function () {
    if (missingAnsible()) this.skip();
    project = new AnsibleProject();
  });
  after(() => project?.dispose());

  it('writes nothing without a module, or if one is refused', async () => {
    await assert.rejects(ansible('add'), /missing module name/);
    await assert.rejects(ansible('add', 'shop.tools.old', 'copy'), /copy is an action plugin/);
    assert.match(await ansible('add', '--check'), /is missing/);
    assert.equal(existsSync(project.path(FILE)), false);
    assert.deepEqual(await project.within(addedModules), []);
  });

  it('writes types that accept right arguments and refuse wrong ones', async () => {
    assert.match(await ansible('add', 'shop.tools.old'), /^wrote ts-play-ansible.d.ts: 1 module from/);
    assert.match(await ansible('add', 'bare'), /2 modules/);
    assert.match(await ansible('add'), /up to date/);
    assert.match(readFileSync(project.path(FILE), 'utf8'), /Its name, as in `shop`/);
    project.write({ 'plays/uses.ts': USES });
    const uses = project.path('plays/uses.ts');
    await project.within(async () =>
      typeCheck([uses, ...(await moduleTypes(uses, [uses]))], project.path('cache')),
    );
  });

  it('completes the names of modules', async () => {
    const names = await project.within(installedModules);
    for (const name of ['shop.tools.database', 'ansible.builtin.ping', 'bare'])
      assert.ok(names.includes(name), name);
    assert.deepEqual(await project.within(addedModules), ['bare', 'shop.tools.old']);
  });

  it('says when types are missing or stale', async () => {
    assert.match(await ansible('add', '--check'), /up to date/);
    assert.match(await ansible('add', '--check', 'ping'), /run ts-play ansible add ping/);
    project.write({ [`${COLLECTION}/plugins/doc_fragments/login.py`]: LOGIN.replace('password', 'token') });
    const { code, stdout } = await project.run('ansible', 'add', '--check');
    assert.deepEqual([code, /stale for (.*): run/.exec(stdout)?.[1]], [2, 'shop.tools.old']);
  });

  it('needs no Ansible for a playbook without modules', async () => {
    project.write({ 'site.ts': '' });
    const site = project.path('site.ts');
    assert.deepEqual(await project.within(() => moduleTypes(site, [site]), { PATH: '' }), []);
  });

  it('removes modules, and the file with the last one', async () => {
    await assert.rejects(ansible('remove', 'bar'), { next: 'did you mean "bare"?' });
    assert.match(await ansible('remove', 'shop.tools.old'), /1 module/);
    assert.match(await ansible('remove', 'bare'), /removed/);
    assert.equal(existsSync(project.path(FILE)), false);
  });

  it('leaves the file of a later version alone', async () => {
    project.write({ [FILE]: '// Written by `ts-play ansible add` (format 2).\n' });
    await assert.rejects(ansible('add', 'bare'), /a later version/);
  });
});
