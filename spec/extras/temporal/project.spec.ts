import assert from 'node:assert/strict';
import { mkdirSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { buildsOf } from '../../../lib/extras/temporal/builds.ts';
import { fingerprintOf, refuseOther } from '../../../lib/extras/temporal/fingerprint.ts';
import { confined } from '../../../lib/extras/temporal/project-files.ts';
import { prepareRun } from '../../../lib/features/run.ts';
import { command, parseInventory, sh, tree } from '../../../lib/index.ts';
import type { RunRequest } from '../../../lib/model/results/run-request.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { inNewScope } from '../../../lib/util/run-scope.ts';
import { Workplace } from '../../cli/command.ts';

describe('the project of a worker @ci', () => {
  const before = process.cwd();
  let place: Workplace;
  const inside = (name: string) => join(realpathSync(place.path('.')), name);
  beforeEach(() => {
    place = new Workplace();
    mkdirSync(place.path('group_vars'));
    place.write({
      'web.mjs': "import './helper.mjs';\nimport './data.json';\nimport './missing.mjs';\n",
      'helper.mjs': '',
      'data.json': '{}',
      'hosts.yml': 'all:\n',
      'vars.yml': 'a: 1\n',
      'group_vars/all.yml': 'b: 1\n',
    });
    process.chdir(place.path('.'));
  });
  afterEach(() => {
    process.chdir(before);
    place.dispose();
  });

  it('has the files of a request by relative paths', () => {
    const extraVars = [`@${inside('vars.yml')}`, 'a=/etc'];
    assert.deepEqual(confined({ playbook: inside('web.mjs'), inventory: inside('.'), extraVars }), {
      playbook: 'web.mjs',
      inventory: ['.'],
      extraVars: ['@vars.yml', 'a=/etc'],
    });
  });

  it('has the shipped playbooks by their names', () => {
    assert.equal(confined({ playbook: 'status.ts' }).playbook, 'status.ts');
    assert.equal(
      confined({ playbook: join(packageRoot, 'playbooks/site.ts') }).playbook,
      'playbooks/site.ts',
    );
  });

  const refused: readonly (readonly [string, Partial<RunRequest>, RegExp])[] = [
    ['a playbook above it', { playbook: '../web.mjs' }, /the playbook \.\.\/web\.mjs is outside/],
    ['another file of ts-play', { playbook: join(packageRoot, 'lib/index.ts') }, /is outside/],
    ['a file of a package', { playbook: 'node_modules/a/b.mjs' }, /is outside/],
    ['a link that leaves it', { inventory: 'out' }, /the inventory out is outside/],
    ['a list of hosts', { inventory: 'a,b' }, /no list of hosts/],
    ['variables outside', { extraVars: ['@../vars.yml'] }, /the file of variables \S+ is outside/],
    ['a limit file outside', { limit: 'web,@../retry' }, /the limit file \S+ is outside/],
  ];
  for (const [what, given, error] of refused)
    it(`does not have ${what}`, () => {
      symlinkSync(packageRoot, place.path('out'));
      assert.throws(() => confined({ playbook: 'web.mjs', ...given }), error);
    });

  for (const [what, on, skipTags, isCompared] of [
    ['omits the output of a build on localhost', 'localhost', [], false],
    ['includes the output of a skipped build', 'localhost', ['build'], true],
    ['includes a path that a remote command creates', 'web', [], true],
  ] as const)
    it(`has a fingerprint that ${what}`, () =>
      inNewScope(async () => {
        const creates = inside('dist');
        mkdirSync(creates);
        const tasks = [
          command({ run: sh`make`, creates }, { on, tags: ['build'] }),
          tree({ source: creates, path: '/srv/app' }),
        ];
        const inventory = parseInventory('all: { hosts: { web: } }', 'hosts.yml');
        const prepared = await prepareRun(
          { plays: [{ name: 'deploy', hosts: 'all', tasks }] },
          { inventory, skipTags },
        );
        const { files } = await fingerprintOf({ playbook: 'web.mjs' }, await buildsOf(prepared));
        assert.equal('dist' in files, isCompared);
      }));

  it('differs from a fingerprint in each file that a run reads', async () => {
    symlinkSync('.', place.path('group_vars/loop'));
    const request = { playbook: 'web.mjs', inventory: 'hosts.yml', extraVars: ['@vars.yml'] };
    const fingerprint = await inNewScope(() => fingerprintOf(request));
    place.write({ 'notes.txt': 'new' });
    await refuseOther(fingerprint, 'w');
    place.write({ 'helper.mjs': ';', 'group_vars/web.yml': '' });
    await assert.rejects(refuseOther(fingerprint, 'w'), /differs in group_vars, helper\.mjs$/);
    for (const name of ['web.mjs', 'data.json', 'hosts.yml', 'vars.yml']) rmSync(place.path(name));
    await assert.rejects(refuseOther(fingerprint, 'w'), /differs in data\.json, .* and 1 more$/);
    await assert.rejects(refuseOther({ ...fingerprint, program: '0' }, 'w'), /its ts-play differs/);
  });
});
