import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { DIVIDE } from '../../../../lib/tasks/packages/managers/apt-joint.ts';

describe('the division of a transaction of apt among its tasks', () => {
  /** The tasks install `a` and `b`, and `a` has these needs. Undefined if they can't share the transaction. */
  function divide(needs: string, planned: string, more = '', recommends = '1') {
    const rows = planned.split(' ').map((name) => `Inst ${name} (1 repo [all])`);
    const input = ['installed old', ...rows, more, 'item a --', 'item b --', 'a', needs, 'b', ''].join('\n');
    const { status, stdout, stderr } = spawnSync('awk', ['-v', `recommends=${recommends}`, DIVIDE], {
      input,
    });
    assert.equal(String(stderr), '');
    return status === 0 ? String(stdout).trim().split('\n') : undefined;
  }

  it('gives a dependency to the first task that needs it', () => {
    assert.deepEqual(divide('  Depends: x\n  Depends: old (>= 1)', 'a b x'), ['a x', 'b']);
    assert.deepEqual(divide(' |Depends: <gone>\n  Depends: <virtual>\n    x', 'a b x'), ['a x', 'b']);
    assert.deepEqual(divide('  Depends: old (>= 2)', 'a b', 'Inst old [1] (2 repo [all])'), ['a old', 'b']);
  });

  it('refuses a choice that a later task decides', () => {
    assert.equal(divide(' |Depends: x\n  Depends: b', 'a b'), undefined);
    assert.equal(divide('  Depends: <virtual>\n    b\n    x', 'a b'), undefined);
    assert.equal(divide(' |Depends: old (>= 2)\n  Depends: b', 'a b'), undefined);
  });

  it('refuses a package that no task needs, and a name that an earlier task provides', () => {
    assert.equal(divide('', 'a b x'), undefined);
    assert.equal(divide('', 'a b', 'Package: a\nProvides: c (= 1), b'), undefined);
  });

  it('follows recommendations only if apt does', () => {
    assert.deepEqual(divide('  Recommends: x', 'a b x'), ['a x', 'b']);
    assert.equal(divide('  Recommends: x', 'a b'), undefined);
    assert.deepEqual(divide('  Recommends: x', 'a b', '', ''), ['a', 'b']);
  });
});
