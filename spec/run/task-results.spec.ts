import assert from 'node:assert/strict';
import { action, file, loadInventory, run, secret, sh, type Task } from '../../lib/index.ts';
import { LIMITS } from '../../lib/util/limits.ts';
import { Workplace } from '../cli/command.ts';

describe('the result of a task', () => {
  const resultsOf = async (...tasks: Task[]) => {
    const inventory = await loadInventory({ all: { hosts: { here: { ansible_connection: 'local' } } } });
    const result = await run({ plays: [{ name: 'p', hosts: 'all', tasks }] }, { inventory });
    return result.tasks.map(({ code, stdout, stderr, truncated }) => [code, stdout, stderr, truncated]);
  };

  it('has the exit code and both streams, without secrets', async () => {
    const results = await resultsOf(
      action({ title: 'a', run: sh`echo one; echo; printf %s ${secret('k7-example')}` }),
      file({ path: '/no-such-file', state: 'absent' }),
      action({ title: 'b', run: sh`echo out; echo 'table exists' >&2; exit 3` }),
    );
    assert.deepEqual(results, [
      [0, 'one\n\n***', '', undefined],
      [undefined, undefined, undefined, undefined],
      [3, 'out', 'table exists', undefined],
    ]);
  });

  it('has the last attempt', async () => {
    const place = new Workplace();
    const flaky = sh`if mkdir ${place.path('tried')} 2>/dev/null; then echo first; exit 1; fi; echo second`;
    const results = await resultsOf(
      action({ title: 'a', run: flaky }, { retry: { attempts: 2, delay: 0 } }),
    ).finally(() => place.dispose());
    assert.deepEqual(results, [[0, 'second', '', undefined]]);
  });

  it('says that output past a limit is left out', async () => {
    const [many, long] = await resultsOf(
      action({ title: 'a', run: sh`seq ${2 * LIMITS.outputLines + 5}` }),
      action({ title: 'b', run: sh`printf '%020000d\n' 1` }),
    );
    assert.match(String(many?.[1]), /^1\n2\n.*\n1000\n\(5 lines are left out\)\n1006\n.*\n2005$/s);
    assert.match(String(long?.[1]), /^0+ \(\d+ characters are left out\) 0+1$/);
    assert.deepEqual([many?.[3], long?.[3]], [true, true]);
  });
});
