import assert from 'node:assert/strict';
import { block } from '../../../lib/model/flow/block.ts';
import type { Play } from '../../../lib/model/play.ts';
import type { Task } from '../../../lib/model/task.ts';
import { flushHandlers } from '../../../lib/tasks/commands/flush-handlers.ts';
import { sh } from '../../../lib/util/sh.ts';
import { names, Site } from '../../run/site.ts';
import { action } from '../../run/things.ts';
import { type Item, SCENARIOS, type Step } from './scenarios.ts';

const wordOf = ({ name, fails = '' }: Step) => `${name}_${fails.replaceAll(' ', '')}`;

function tasksOf(host: string, items: readonly Item[] = []): readonly Task[] {
  return items.flatMap((item) => {
    if (item === 'flush') return flushHandlers();
    if ('tasks' in item)
      return block({
        tasks: tasksOf(host, item.tasks),
        rescue: tasksOf(host, item.rescue),
        always: tasksOf(host, item.always),
      });
    const { name: _name, fails: _fails, only = host, notify, ...options } = item;
    const handler = notify && { name: notify.name, script: sh`do ${wordOf(notify)}` };
    return only.includes(host) ? action({ name: wordOf(item) }, { ...options, notify: handler }) : [];
  });
}

describe('failure handling @ci', () => {
  for (const [title, { plays, result }] of Object.entries(SCENARIOS))
    it(`runs the expected tasks if ${title}`, async () => {
      const ran = new Map<string, string>();
      const site = new Site(
        (host, { code }) => {
          const [, name = '', fails = ''] = /^do (\w)_(\w*)/m.exec(code) ?? [];
          ran.set(host, (ran.get(host) ?? '') + name);
          return fails.includes(host) ? { code: 1 } : undefined;
        },
        ['h9'],
      );
      const own = plays.map(
        (play): Partial<Play> => ({ ...play, tasks: ({ name }) => tasksOf(name, play.tasks) }),
      );
      const { exitCode } = await site.run(own);
      assert.equal([...names.map((name) => ran.get(name)), exitCode].join('|'), result);
    });
});
