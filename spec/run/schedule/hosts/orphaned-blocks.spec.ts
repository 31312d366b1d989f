import assert from 'node:assert/strict';
import { ROOT_RECORDS } from '../../../../lib/features/pruning/location.ts';
import { defineRole, type Play, type RunOptions, withResult } from '../../../../lib/index.ts';
import { continuationTitle } from '../../../../lib/model/flow/with-result.ts';
import type { BlockOrigin } from '../../../../lib/run/schedule/hosts/playbook-origin.ts';
import { originOf } from '../../../../lib/run/schedule/hosts/playbook-origin.ts';
import { eachWorld } from '../../../features/undo/world.ts';
import { inventory, Site } from '../../site.ts';
import { action, thing } from '../../things.ts';
import { withNotices } from '../notices.ts';

describe('a pruned block that a host has, but the playbook has not', () => {
  const world = eachWorld();
  const block = (origin: Partial<BlockOrigin> = {}, directory = ROOT_RECORDS) =>
    `block ${directory}/old-1.0 ${JSON.stringify({ version: 1, host: 'h1', playbook: 'site', ...origin })}`;

  async function run(notices: string[], options: Partial<RunOptions> = {}, play: Partial<Play> = {}) {
    const site = new Site();
    const { exitCode } = await site.run(
      [{ hosts: 'h1', tasks: [thing({ name: 'a', value: 'old' })], ...play }],
      {
        connect: withNotices(site, { h1: notices }),
        playbookName: 'missing/site.ts',
        ...options,
      },
    );
    return { site, exitCode, warnings: site.of('warning') };
  }
  const isNamed = async (...given: Parameters<typeof run>) =>
    (await run(...given)).warnings.some(({ code }) => code === 'orphaned-block');

  it('is named once, with the command that lists it', async () => {
    const { warnings, exitCode } = await run([block(), block({ host: 'renamed' })]);
    assert.deepEqual(
      [warnings.map(({ code, host }) => [code, host]), exitCode],
      [[['orphaned-block', 'h1']], 0],
    );
    assert.match(warnings[0]?.text ?? '', /pruned-blocks h1 -b, and add --remove old-1\.0 /);
    assert.match((await run([block({}, '/home/ops/pruned')])).warnings[0]?.text ?? '', /pruned-blocks h1, /);
  });

  it('is drift', async () => {
    const { site, exitCode } = await run([block()], { drift: true });
    const { play, role, host, task, status, changes } = site.of('task').at(-1) ?? {};
    assert.deepEqual(
      [exitCode, play, role, host, task, status],
      [2, 'pruned blocks', 'old-1.0', 'h1', 'pruned old-1.0', 'would change'],
    );
    assert.deepEqual(changes, [{ what: 'unlisted resources', from: 'present', to: 'absent' }]);
  });

  it('is named for a host that has left the inventory, but not for another host of the machine', async () => {
    assert.deepEqual(
      [await isNamed([block({ host: 'renamed' })]), await isNamed([block({ host: 'h2' })])],
      [true, false],
    );
  });

  it('is not named by another playbook, or without a valid origin', async () => {
    assert.ok(!(await isNamed([block({ playbook: 'apps' })])));
    assert.ok(!(await isNamed([block({ playbook: '' })], { playbookName: '' })));
    for (const rest of ['', ' {broken']) assert.ok(!(await isNamed([`block ${ROOT_RECORDS}/old${rest}`])));
  });

  it('is not named by a run that has not seen all steps on its host', async () => {
    const roles = [defineRole({ name: 'web', tasks: () => [thing({ name: 'b', value: 'old' })] })()];
    const byRole = (role?: string) => isNamed([block({ role })], { roles: ['web'] }, { roles });
    assert.deepEqual([await byRole(), await byRole('people'), await byRole('web')], [false, false, true]);
    assert.ok(!(await isNamed([block()], {}, { hosts: 'h2', tasks: [action({ name: 'a' }, { on: 'h1' })] })));
  });

  it('is named by a run with tags, whose steps make all their tasks', async () => {
    assert.ok(await isNamed([block()], { skipTags: ['never'] }));
  });

  it('is not named while the task stays whose result has returned it', async () => {
    const source = action({ name: 'ask' });
    const notices = [block({ follows: continuationTitle(source) })];
    assert.ok(!(await isNamed(notices, {}, { tasks: withResult(source, () => []) })));
    assert.ok(await isNamed(notices, {}, { tasks: [source] }));
  });

  it('does not hide the other notices of its host', async () => {
    const { warnings } = await run(['record a:b', 'pending /store/confirm-1', block()]);
    assert.deepEqual(
      warnings.map(({ code }) => code),
      ['rollback-timer', 'orphaned-block'],
    );
  });

  describe('is named by', () => {
    const originIn = (file: string, name?: string) =>
      originOf({ options: { inventory, playbookName: world().at(file) }, playbook: { name } });
    /** Those of the files whose runs name a block with this origin. */
    async function naming(origin: Partial<BlockOrigin>) {
      const found = [];
      for (const file of ['one/site.ts', 'one/web/site.ts', 'one/apps.ts', 'two/site.ts'])
        if (await isNamed([block(origin)], { playbookName: world().at(file) })) found.push(file);
      return found.join();
    }
    const packages = (one: string, two: string) =>
      world().sh(`echo '${one}' >one/package.json; echo '${two}' >two/package.json`);
    beforeEach(() =>
      world().sh('mkdir -p one/web two; touch one/site.ts one/web/site.ts one/apps.ts two/site.ts'),
    );

    it('its own file in every checkout of a package with a name', async () => {
      packages('{ "name": "box" }', '{ "name": "box" }');
      assert.deepEqual(originIn('one/web/site.ts', 'shop'), {
        playbook: 'site "shop"',
        project: 'box',
        file: 'web/site.ts',
        location: undefined,
      });
      assert.equal(await naming(originIn('one/site.ts')), 'one/site.ts,two/site.ts');
      packages('{ "name": "box" }', '{ "name": "other" }');
      assert.equal(await naming(originIn('one/site.ts')), 'one/site.ts');
    });

    it('only its own file if the package has no name, or if there is no package', async () => {
      assert.equal(await naming(originIn('one/site.ts')), 'one/site.ts');
      packages('{}', '{}');
      assert.equal(await naming(originIn('one/site.ts')), 'one/site.ts');
    });

    it('every playbook of its package after its own file was deleted', async () => {
      packages('{}', '{}');
      const origin = { ...originIn('one/site.ts'), playbook: 'gone', file: 'gone.ts' };
      assert.equal(await naming(origin), 'one/site.ts,one/web/site.ts,one/apps.ts');
    });

    it('each file of its name, if the record has no location', async () => {
      assert.equal(await naming({}), 'one/site.ts,one/web/site.ts,two/site.ts');
      packages('{}', '{}');
      assert.equal(await naming({ project: '', file: 'site.ts' }), 'one/site.ts,two/site.ts');
      assert.equal(await naming({ project: '', playbook: 'gone', file: 'gone.ts' }), '');
    });
  });
});
