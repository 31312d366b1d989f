import assert from 'node:assert/strict';
import { taskLines } from '../../lib/cli/list.ts';
import { prepare } from '../../lib/features/run.ts';
import { step } from '../../lib/index.ts';
import type { RunEvent } from '../../lib/model/results/events.ts';
import { frame } from '../../lib/report/live/frame.ts';
import { Results } from '../../lib/report/record/results.ts';
import { painter } from '../../lib/report/text/paint.ts';
import { Tracker } from '../../lib/report/track.ts';
import { draw } from '../report/draw.ts';
import { inventory, role, Site } from './site.ts';
import { thing } from './things.ts';

const sets = (name: string) => () => () => [thing({ name, value: 'new' })];
const named = role(
  'r',
  step('install', sets('a')),
  step('look', () => {}),
  sets('b'),
  step('start', sets('c')),
);

describe('the name of a step', () => {
  const plays = [{ name: 'p', hosts: 'h1:h2', roles: [named()] }];
  const site = new Site();
  let first: readonly RunEvent[];
  const headings = async (events: readonly RunEvent[], verbosity: 0 | 1 = 0) =>
    (await draw('plain', events, { verbosity })).split('\n').filter((line) => line.startsWith('STEP'));

  before(async () => {
    await site.run(plays);
    first = site.events.splice(0);
  });

  it('is in the events of its tasks, and in the HTML report', () => {
    const tasks = first.filter((event) => event.type === 'task').filter(({ host }) => host === 'h1');
    assert.deepEqual(
      tasks.map((event) => ('step' in event ? event.step : 'none')),
      ['install', 'none', 'start'],
    );
    const results = new Results();
    assert.deepEqual(
      tasks.map((event) => results.detail(results.take(event, 0) ?? -1)?.step),
      ['install', undefined, 'start'],
    );
  });

  it('is printed once above its changes, and in a converged run only with -v', async () => {
    assert.deepEqual(await headings(first), ['STEP r: install', 'STEP r', 'STEP r: start']);
    await site.run(plays);
    assert.deepEqual(await headings(site.events), []);
    assert.deepEqual(await headings(site.events, 1), ['STEP r: install', 'STEP r', 'STEP r: start']);
  });

  it('has no line for tasks without one, unless they follow a heading', async () => {
    const other = new Site();
    const roles = [role('p', sets('a'))(), role('q', step('install', sets('b')))(), role('r', sets('c'))()];
    await other.run([
      { hosts: 'h1', roles },
      { hosts: 'h1', roles: [role('s', sets('d'))()] },
    ]);
    assert.deepEqual(await headings(other.events), ['STEP q: install', 'STEP r']);
  });

  it('is in the live view until its tasks have ended', () => {
    const shownAfter = (type: RunEvent['type']) => {
      const tracker = new Tracker();
      const last = first.findIndex((event) => event.type === type && 'host' in event && event.host === 'h1');
      for (const event of first.slice(0, last + 1)) tracker.take(event, 0);
      const [play] = frame({ tracker, paint: painter(false), now: 0 }, 24).values();
      return play?.hosts.get('h1')?.join('\n') ?? '';
    };
    assert.match(shownAfter('role'), /r \| install: 0 of 1 task/);
    assert.match(shownAfter('applying'), /r \| install: a /);
    assert.match(shownAfter('task'), / r: 1 of 1 task/);
  });

  it('is listed above its tasks', async () => {
    assert.deepEqual(taskLines((await prepare({ plays }, { inventory })).plays).slice(1), [
      '  role r',
      '    step: install',
      '      a',
      '    step: look',
      '    b',
      '    step: start',
      '      c',
    ]);
  });

  it('is in the place of an error', async () => {
    const broken = step('choose the leader', () => {
      throw new Error('no leader');
    });
    const failing = new Site();
    await failing.run([{ roles: [role('r', broken)()] }]);
    assert.match(failing.of('host-failed')[0]?.error.where ?? '', /^role r, step "choose the leader"/);
  });

  it('changes neither what a plan rests on nor where --start-at-task starts', async () => {
    const predicted = async (each: typeof named) => {
      const other = new Site();
      await other.run([{ hosts: 'h1', roles: [each()] }], { check: true, basis: true, startAtTask: 'b' });
      return other.of('task').map(({ id, task, status, basis }) => ({ id, task, status, basis }));
    };
    const withNames = await predicted(named);
    assert.deepEqual(
      withNames.map(({ status, basis }) => [status, basis !== undefined]),
      [
        ['skipped', false],
        ['would change', true],
        ['would change', true],
      ],
    );
    assert.deepEqual(withNames, await predicted(role('r', sets('a'), sets('b'), sets('c'))));
  });
});
