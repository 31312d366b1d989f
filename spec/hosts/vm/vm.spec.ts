// Not part of CI, because emulation is slow: node spec/run.mjs vm
import assert from 'node:assert/strict';
import { sh } from '../../../lib/index.ts';
import * as exported from '../../../lib/tasks/index.ts';
import { describeBoot } from './boot.ts';
import { ask, boot } from './machine.ts';
import { PATH_CASES, WITHOUT_CASES } from './paths.ts';
import { describeSite } from './site.ts';
import { describeTaskTypes } from './task-types.ts';

describe('the cases for SELinux @full', () => {
  it('leave out no task type', () => {
    const known = [...Object.keys(PATH_CASES), ...Object.values(WITHOUT_CASES).join(' ').split(' ')];
    assert.deepEqual(known.sort(), Object.keys(exported).sort());
  });
});

describe('a virtual machine with SELinux @full', function () {
  this.timeout('1h');
  let machine: Awaited<ReturnType<typeof boot>>;
  before(async () => {
    machine = await boot();
    assert.equal(await ask(machine, sh`getenforce`), 'Enforcing');
  });
  after(() => machine?.stop());

  describeTaskTypes(() => machine);
  describeBoot(() => machine);
  describeSite(() => machine);
});
