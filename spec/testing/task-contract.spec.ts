import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connectLocal } from '../../lib/connection/local.ts';
import { command, defineFact, defineTask, type Script, sh } from '../../lib/index.ts';
import { type TaskCase, taskContract } from '../../lib/testing/index.ts';

describe('the contract of task types @ci', () => {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-contract-'));
  after(() => rmSync(folder, { recursive: true }));
  const [own, other] = [join(folder, 'own'), join(folder, `other ${'é'.repeat(80)}`)];
  const creating = (more: Script) => command({ run: sh`echo new >${own}; ${more}`, creates: own });
  const check = async (more: Partial<TaskCase>) => {
    const cases = [{ title: '', tasks: creating(sh`:`), changes: [`content ${own}`], ...more }];
    const reset = sh`rm -f ${own} ${other}; echo old >${other}`;
    for (const each of taskContract(cases, { open: async () => connectLocal(), watch: [folder], reset }))
      await each.check();
  };

  it('accepts a task that makes only its change', () =>
    check({ shows: [sh`cat ${own}`, 'new'], reports: /^creates/ }));

  it('notices other changes', async () => {
    await assert.rejects(check({ tasks: creating(sh`chmod +x ${other}`) }), { actual: [`mode ${other}`] });
    await assert.rejects(check({ tasks: creating(sh`echo odd >${other}`) }), {
      actual: [`content ${other}`],
    });
  });

  it('notices a probe that changes the host', () =>
    assert.rejects(
      check({ tasks: command({ run: sh`:`, unless: sh`touch ${own}` }) }),
      /check mode changed content/,
    ));

  it('notices a wrong result and a missing error', async () => {
    await assert.rejects(check({ shows: [sh`cat ${own}`, 'newer'] }), { actual: 'new' });
    await assert.rejects(check({ refused: /no/ }), /check mode did not fail/);
  });

  it('notices a wrong prediction', async () => {
    let reads = 0;
    const unsteady = defineTask<null, number>({
      name: 'unsteady',
      title: () => 'unsteady',
      fact: () => defineFact({ name: 'own', script: sh`test -e ${own}`, parse: ({ code }) => code }),
      diff: (code) => (code === 0 ? [] : [{ what: `change ${reads++}` }]),
      apply: () => sh`touch ${own}`,
    });
    await assert.rejects(check({ tasks: unsteady(null) }), /check mode predicted/);
  });

  describe('with a type that says too little', () => {
    const silent = defineTask<{ readonly run: Script; readonly edits?: string }, number>({
      name: 'silent',
      title: () => 'silent',
      resources: ({ edits }) => (edits ? [{ kind: 'file', id: edits, state: { content: 'lines' } }] : []),
      fact: () => defineFact({ name: 'own', script: sh`test -e ${own}`, parse: ({ code }) => code }),
      diff: (code) => (code === 0 ? [] : [{ what: 'done' }]),
      apply: ({ run }) => sh`touch ${own}; ${run}`,
    });
    const changes = ['content *'];

    it('notices a removed file and a removed line', async () => {
      await assert.rejects(check({ tasks: silent({ run: sh`rm ${other}` }), changes }), { actual: [other] });
      await assert.rejects(check({ tasks: silent({ run: sh`echo new >${other}`, edits: other }), changes }), {
        actual: [`old (in ${other})`],
      });
    });

    it('notices a set-user-id bit', async () => {
      const tasks = silent({ run: sh`chmod u+s ${own}` });
      await assert.rejects(check({ tasks }), { actual: [`set-id ${own}`] });
      await check({ tasks, changes: [...changes, `set-id ${own}`] });
    });
  });

  it('notices a second run that changes something', () => {
    const tasks = [
      command({ run: sh`touch ${other}`, unless: sh`test -e ${other}` }),
      creating(sh`rm ${other}`),
    ];
    return assert.rejects(check({ tasks, changes: ['content *'] }), /the second run changed/);
  });
});
