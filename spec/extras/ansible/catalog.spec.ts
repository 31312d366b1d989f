import assert from 'node:assert/strict';
import { chmodSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { checkArguments } from '../../../lib/extras/ansible/catalog/check-arguments.ts';
import { projectFolders } from '../../../lib/extras/ansible/catalog/folders.ts';
import type { Module } from '../../../lib/extras/ansible/catalog/module.ts';
import { resolveModule } from '../../../lib/extras/ansible/catalog/resolve.ts';
import { findAnsible } from '../../../lib/extras/ansible/installation.ts';
import { errorsIn, formatError, PlayError } from '../../../lib/util/errors.ts';
import { secret } from '../../../lib/util/secrets/secret.ts';
import { missingAnsible } from '../../oracle/ansible.ts';
import { AnsibleProject, COLLECTION, LOGIN, moduleSource } from './project.ts';

const REFUSED: readonly (readonly [name: string, error: RegExp])[] = [
  ['ansible.builtin.copy', /is an action plugin.*next: write file\(/s],
  ['template', /is an action plugin.*next: write template\(/s],
  ['ansible.builtin.include_tasks', /is an action plugin.*an import of its file/s],
  ['shop.tools.acting', /is an action plugin.*ansibleRole/s],
  ['shop.tools.switch', /needs a connection to a device/],
  ['shop.tools.windows', /is written in PowerShell/],
  ['scripted', /is not written in Python/],
  ['shop.tools.databse', /has no module.*did you mean "shop.tools.database"/s],
  ['lineinfil', /did you mean "lineinfile"/],
  ['shop.tools.zzzzz', /ansible-doc --list shop.tools/],
  ['shop.tools.moved', /redirects to shop.other.thing.*ansible-galaxy collection install shop.other/s],
  ['shop.tools.gone', /can't load the module.*Use database/s],
  ['../x', /is not the name of a module/],
];

function errorOf(work: () => unknown): PlayError {
  try {
    work();
  } catch (thrown) {
    if (thrown instanceof PlayError) return thrown;
    throw thrown;
  }
  return assert.fail('nothing was refused');
}

describe("the catalog of Ansible's modules @ci", function () {
  this.timeout('5m');
  let project: AnsibleProject;
  let database: Module;
  const resolved = (name: string) => project.within(() => resolveModule(name, project.path('plays/site.js')));
  const program = (script: string) => {
    project.write({ 'bin/ansible': `#!/bin/sh\n${script}\n` });
    chmodSync(project.path('bin/ansible'), 0o755);
    return { PATH: project.path('bin') };
  };

  before(async function () {
    if (missingAnsible()) this.skip();
    project = new AnsibleProject();
    const names = ['shop.tools.old', 'ping', 'bare', ...REFUSED.map(([name]) => name)];
    project.write({
      'plays/site.js': names.map((name) => `ansibleModule('${name}')`).join('\n'),
      'library/scripted': '#!/bin/sh\necho {}\n',
      [`${COLLECTION}/plugins/modules/acting.py`]: moduleSource({}),
      [`${COLLECTION}/plugins/action/acting.py`]: '',
      [`${COLLECTION}/plugins/modules/windows.ps1`]: '#!powershell\n',
      [`${COLLECTION}/plugins/modules/switch.py`]: moduleSource({}, {}, 'from ..module_utils import wire'),
      [`${COLLECTION}/plugins/module_utils/wire.py`]:
        'from ansible.module_utils.connection import Connection',
    });
    database = await resolved('shop.tools.old');
  });
  after(() => project?.dispose());

  it('follows redirects, and reads the documentation with its fragments', () => {
    const { name, file, pythonName, checkMode, options, collectionPaths } = database;
    assert.deepEqual(
      [name, file, pythonName, checkMode, options?.['password']?.type, collectionPaths[0]],
      [
        'shop.tools.database',
        project.path(`${COLLECTION}/plugins/modules/database.py`),
        'ansible_collections.shop.tools.plugins.modules.database',
        'full',
        'str',
        project.path('collections'),
      ],
    );
  });

  it('finds short names and library/', async () => {
    const [ping, bare] = [await resolved('ping'), await resolved('bare')];
    assert.deepEqual([ping.name, ping.pythonName], ['ansible.builtin.ping', 'ansible.modules.ping']);
    assert.deepEqual([bare.name, bare.options], ['ansible.legacy.bare', undefined]);
    checkArguments(bare, { any: 1 });
  });

  it('refuses what does not run on a host by itself, and says what to do', () =>
    project.within(() => {
      for (const [name, error] of REFUSED)
        assert.match(formatError(errorOf(() => resolveModule(name, project.path('plays/site.js')))), error);
    }));

  it('accepts what Ansible converts, aliases and secrets', () => {
    checkArguments(database, {
      db: 'a',
      name: undefined,
      port: '80',
      force: 'yes',
      flags: 'a,b',
      sync: 'yes',
    });
    checkArguments(database, {
      name: secret('a'),
      users: [{ login: secret('b') }],
      load: 0.5,
      labels: 'a=1',
    });
  });

  it('knows that a redirect is deprecated', () => assert.equal(database.deprecation, 'Say database.'));

  it('refuses a mode that was meant as octal', () => {
    const module = { ...database, options: { mode: { type: 'raw', description: '' } } };
    for (const mode of [400, 440, 444, 500, 600, 640, 644, 660, 700, 711, 750, 755, 777, 1777, 2775]) {
      assert.throws(() => checkArguments(module, { mode }), /is a decimal number/);
      for (const right of [`0${mode}`, Number.parseInt(`${mode}`, 8)])
        checkArguments(module, { mode: right });
    }
  });

  it('reports all wrong arguments together, without their values', () => {
    const mistakes = (args: unknown) =>
      errorsIn(errorOf(() => checkArguments(database, args))).map(({ what }) =>
        what.replaceAll(/ (?:of )?shop.tools.database|shop.tools.database /g, ''),
      );
    const users = [{ login: 'a', limt: 1 }, {}, 5];
    assert.deepEqual(mistakes({ nme: 'a', state: 'here', port: 1.5, flags: ['c'], labels: [], users }), [
      'has no option nme',
      'the option state must be one of: present, absent',
      'the option port must be a whole number',
      'the option labels must be an object',
      'the option flags[0] must be one of: a, b',
      'has no option users[0].limt',
      'needs the option users[1].login',
      'the option users[2] must be an object',
    ]);
    assert.deepEqual(mistakes({ name: 'a', db: 'b' }), ['name and db are the same option']);
    assert.deepEqual(mistakes({ zzzzzz: 1 }), ['has no option zzzzzz', 'needs the option name']);
    assert.deepEqual(mistakes('name=a'), ['the arguments must be an object']);
  });

  it('answers from its cache until a file that decides the answer changes', async () => {
    const folder = project.path('cache/ansible');
    const mark = () => {
      for (const file of readdirSync(folder).map((name) => `${folder}/${name}`))
        writeFileSync(file, readFileSync(file, 'utf8').replaceAll(/"summary":"[^"]*"/g, '"summary":"kept"'));
    };
    mark();
    assert.equal((await resolved('shop.tools.old')).summary, 'kept');
    project.write({ [`${COLLECTION}/plugins/doc_fragments/login.py`]: LOGIN.replace('password', 'token') });
    assert.ok((await resolved('shop.tools.old')).options?.['token']);
    mark();
    assert.equal((await resolved('ping')).summary, 'kept');
    project.write({ 'library/ping.py': moduleSource({}) });
    assert.equal((await resolved('ping')).file, project.path('library/ping.py'));
  });

  it('follows the paths of ansible.cfg', async () => {
    project.write({ 'ansible.cfg': '[defaults]\nlibrary = more\n', 'more/extra.py': moduleSource({}) });
    assert.equal((await resolved('extra')).file, project.path('more/extra.py'));
    rmSync(project.path('ansible.cfg'));
    await assert.rejects(resolved('extra'), /has no module extra/);
  });

  it('searches the folders from a file up to its project, and no further', async () => {
    project.write({ 'roles/web/library/a.py': '' });
    const file = project.path('roles/web/tasks/main.ts');
    assert.deepEqual(await project.within(() => projectFolders(file)), [
      project.path('roles/web'),
      project.folder,
    ]);
    assert.ok(!projectFolders(file).includes(project.folder));
  });

  it('says what to install if Ansible is missing, too old or broken', async () => {
    await assert.rejects(project.within(findAnsible, { PATH: project.folder }), {
      next: /apt install ansible/,
    });
    await assert.rejects(project.within(findAnsible, program('echo ansible 2.9.27')), { why: /2\.9\.27/ });
    await assert.rejects(project.within(findAnsible, program('echo broken >&2; exit 1')), { why: 'broken' });
    const lines = [
      'ansible [core 2.20.0]',
      '  ansible python module location = /x',
      '  python version = 3 (/bin/false)',
    ];
    await assert.rejects(
      project.within(() => resolveModule('ping'), program(`echo '${lines.join('\n')}'`)),
      /2\.20\.0 can't read its modules/,
    );
  });
});
