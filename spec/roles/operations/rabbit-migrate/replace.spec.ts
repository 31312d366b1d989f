import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { packageRoot } from '../../../../lib/util/package.ts';

describe('the replacement of a classic queue @ci', () => {
  /** @returns how two tries end, and `if_unused` and `if_empty` of each deletion */
  const replaced = (queue: 'empty' | 'full') =>
    execFileSync(
      process.env['TS_PLAY_ERL'] ?? 'erl',
      [
        ...'+S 1 -noinput -boot no_dot_erlang -run escript start -extra'.split(' '),
        'spec/roles/operations/rabbit-migrate/replace.escript',
        'roles/operations/rabbit-migrate/replace.erl',
        queue,
      ],
      { cwd: packageRoot, encoding: 'utf8', env: { ...process.env, ERL_CRASH_DUMP_SECONDS: '0' } },
    );

  it('lets the queue itself check that it is empty and unused, and fails if it stays', () =>
    assert.equal(replaced('empty'), 'failed [{true,true},{true,true}]'));

  it('deletes nothing while a queue has messages', () => assert.equal(replaced('full'), 'failed []'));
});
