import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import {
  action,
  command,
  defineTask,
  directory,
  file,
  flushHandlers,
  line,
  packages,
  type SideEffects,
  sh,
  type Task,
} from '../../../lib/index.ts';
import { PendingChanges } from '../../../lib/run/predict/pending-changes.ts';
import { emptyFolder, runHere } from '../../support/local-contract.ts';

describe('check mode after a package or a script', () => {
  const root = emptyFolder();
  const [old, missing] = [`${root}/old`, `${root}/missing`];
  beforeEach(() => writeFileSync(old, 'old\n'));
  const installing = defineTask<SideEffects, null>({
    name: 'installing',
    title: () => 'the package',
    resources: () => [{ kind: 'package', id: 'web', state: { exists: true } }],
    sideEffects: (effects) => effects,
    fact: () => ({ name: 'nothing', script: sh`:`, parse: () => null }),
    diff: () => [{ what: 'package web' }],
    apply: () => sh`:`,
  });
  const script = action({ title: 'the script', run: sh`:` });
  const kept = file({ path: old, content: 'old\n' });
  const gone = file({ path: missing, state: 'absent' });
  const told = async (...tasks: readonly Task[]) =>
    (await runHere(tasks, { check: true })).tasks
      .slice(1)
      .map(
        ({ status, reason, dependsOn }) =>
          (status === 'ok' ? dependsOn?.join() : undefined) ?? /"(.*)"/.exec(reason ?? '')?.[1] ?? status,
      );

  it('does not trust that something is absent after an installation', async () => {
    const absent = [
      gone,
      directory({ path: `${missing}2`, state: 'absent' }),
      line({ path: `${missing}3`, line: 'a', state: 'absent' }),
      command({ run: sh`:`, removes: missing }),
    ];
    assert.deepEqual(await told(installing('additions'), kept, ...absent), [
      'ok',
      ...absent.map(() => 'the package'),
    ]);
  });

  it('trusts nothing after a script, and knows that handlers may run', async () => {
    const notifying = file({ path: old, content: 'old\n' }, { notify: { name: 'reload', script: sh`:` } });
    assert.deepEqual(await told(script, notifying, gone, flushHandlers()), [
      'the script',
      'the script',
      'ok',
      'the script',
    ]);
  });

  it('trusts what a task in between has set, and what follows a script that has nothing to do', async () => {
    const written = file({ path: old, content: 'new' });
    assert.deepEqual(await told(script, written, written), ['would change', 'ok']);
    assert.deepEqual(await told(command({ run: sh`:`, creates: old }), kept, gone), ['ok', 'ok']);
  });

  it('names the package, and not the task before, for a task that fails now', async () => {
    const edit = line({ path: missing, line: 'a' });
    assert.deepEqual(await told(installing('additions'), file({ path: old, content: '' }), edit), [
      'would change',
      'the package',
    ]);
  });

  it('names the package that probably creates a missing file, and omits the advice to create it', async () => {
    const edit = line({ path: `${root}/web.conf`, line: 'a' });
    const reason = async (...earlier: Task[]) =>
      (await runHere([...earlier, edit], { check: true })).tasks.at(-1)?.reason;
    assert.equal(
      await reason(installing('additions'), script),
      `${root}/web.conf doesn't exist; it may depend on "the package"`,
    );
    assert.match((await reason(file({ path: old, content: '' }))) ?? '', /set create: true/);
  });

  it('leaves the shipped roles to predict their own packages and scripts', () => {
    const changes = new PendingChanges();
    changes.record(installing('additions'), true, [{ what: 'run' }]);
    changes.record(script, true, [{ what: 'run' }]);
    assert.deepEqual(
      [changes.doubt(gone, {}, true), changes.doubt(gone, {}, false), changes.doubt(kept, {}, false)],
      [[], ['the package'], []],
    );
  });

  it('does not trust a file where packages have theirs', () => {
    const changes = new PendingChanges();
    changes.record(installing('additions'), false, [{ what: 'run' }]);
    const doubt = (path: string) => changes.doubt(file({ path, content: '' }), {}, false);
    assert.deepEqual(['/usr/bin/a', '/usr/local/bin/a', '/etc/a'].map(doubt), [['the package'], [], []]);
  });

  it('tells an installation from an upgrade and a hold', () => {
    const { sideEffects } = packages({ names: 'web' });
    const changes = [
      { what: 'package web', from: 'absent' },
      { what: 'package web', from: '1' },
      { what: 'hold of web' },
    ];
    assert.deepEqual(
      changes.map((change) => sideEffects?.([change])),
      ['additions', 'anything', undefined],
    );
    assert.equal(sideEffects?.(undefined), 'additions');
    assert.equal(packages({ names: 'web', state: 'absent' }).sideEffects?.(undefined), 'anything');
  });
});
