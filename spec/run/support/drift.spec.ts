import assert from 'node:assert/strict';
import {
  action,
  block,
  debug,
  fail,
  file,
  line,
  type Play,
  type RunOptions,
  service,
  sh,
  withResult,
} from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { driftReport } from '../../support/drift-report.ts';
import { names, Site } from '../site.ts';
import { thing } from '../things.ts';

describe('the last line of drift @ci', () => {
  const world = eachWorld();
  const missing = () => file({ path: world().at('missing'), content: '' });
  const unreadable = (ignoreFailure: boolean) =>
    line({ path: world().at('none'), line: 'a' }, { ignoreFailure });
  const dependent = () =>
    withResult(action({ title: 'read', run: sh`:` }, { tags: ['read'] }), () => [missing()]);
  async function report(play: Partial<Play>, options: Partial<RunOptions> = {}): Promise<string> {
    const plays = [{ name: 'p', hosts: 'all', ...play }];
    return driftReport((await world().run({ plays }, { drift: true, ...options })).events);
  }

  it('counts an action whose result decides about other tasks', async () => {
    assert.match(
      await report({ tasks: dependent() }),
      /not checked: read — .*\n\n1 host, 0 with drift, 1 task not checked,/,
    );
  });

  it('does not count what the user has excluded', async () => {
    assert.match(await report({ tasks: dependent() }, { skipTags: ['read'] }), /^1 host, no drift,/);
  });

  it('counts an action that also sets a state', async () => {
    const tasks = [service({ name: 'ts-play-sample', state: 'restarted', enabled: true }), missing()];
    assert.match(await report({ tasks }), /1 with drift, 1 task not checked,/);
  });

  it('counts a task whose failure is ignored', async () => {
    assert.match(await report({ tasks: [unreadable(true)] }), /0 with drift, 1 task not checked,/);
  });

  it('counts a rescued task and the rest of its block', async () => {
    const tasks = block({ tasks: [unreadable(false), missing()], rescue: [debug('rescued')] });
    assert.match(await report({ tasks }), /0 with drift, 2 tasks not checked,/);
  });

  it('includes the batches after a failure', async () => {
    const site = new Site();
    await site.run([{ serial: 1, tasks: [fail('no')] }], { drift: true });
    assert.match(await driftReport(site.events), new RegExp(`${names.length} failed, \\S+ m?s\n$`));
  });

  it('says that a gate has ended the run after drift was found', async () => {
    const site = new Site();
    const gates = [{ name: 'closed', check: () => ['it is closed'] }];
    await site.run([{ tasks: [thing({ name: 'a', value: 'new' })] }, { gates }], { drift: true });
    assert.match(await driftReport(site.events), /with drift, check incomplete,/);
  });

  it('gives no all-clear if a gate does not hold', async () => {
    const gates = [{ name: 'closed', check: () => ['it is closed'] }];
    assert.match(await report({ gates, tasks: [missing()] }), /1 with drift, check incomplete/);
    assert.match(await report({ gates, tasks: [] }), /^1 host, check incomplete, \S+ m?s\n$/);
  });
});
