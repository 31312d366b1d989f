import assert from 'node:assert/strict';
import {
  action,
  daemonReload,
  definePlaybook,
  defineRole,
  type Handler,
  parseInventory,
  prepare,
  restart,
  sh,
  type Task,
} from '../../lib/index.ts';
import { activeSteps, BUILT_AT, IS_SHIPPED } from '../../lib/model/built-at.ts';
import { renewed } from '../../lib/model/flow/renewal.ts';
import { handlerTask } from '../../lib/model/handler.ts';
import type { EventError, RunEvent } from '../../lib/model/results/events.ts';
import type { Running } from '../../lib/run/schedule/running.ts';
import { taskEvents } from '../../lib/run/schedule/task-events.ts';
import { failedError } from '../../lib/util/errors.ts';
import { inNewScope } from '../../lib/util/run-scope.ts';
import { haPolicy } from '../../roles/ha-policy/index.ts';

const RUN = { title: 'run', run: sh`:` };

/** The value, and the number of the line that passes it. */
function onLine<T>(value: T): readonly [T, string] {
  return [value, /:(\d+):\d+\)?$/.exec(String(new Error().stack).split('\n')[2] ?? '')?.[1] ?? ''];
}

function errorOf(task: Task, where = {}): EventError | undefined {
  const events: RunEvent[] = [];
  const running = { emit: (event: RunEvent) => events.push(event), ids: { last: 0 }, options: {} };
  const of = { play: 'p', role: 'r', host: 'h' };
  const outcome = {
    status: 'failed',
    changes: [],
    durationMs: 0,
    error: failedError('no', { where }),
  } as const;
  taskEvents(task, of, running as unknown as Running, () => false).done(outcome);
  return events.flatMap((event) => (event.type === 'task' ? [event.error] : []))[0];
}

describe('the line that has built a task', () => {
  const assertLine = (task: Task, line: string) =>
    assert.match(errorOf(task)?.builtAt ?? '', new RegExp(`built-at.spec.[jt]s:${line}$`));
  const notifying = (notify: Handler) => handlerTask('r', notify, [action(RUN), action(RUN, { notify })]);

  it('stays when another run makes the task again', () => {
    const [task, line] = onLine(action(RUN));
    assertLine(
      inNewScope(() => renewed(task)),
      line,
    );
  });

  it('does not replace the file of an error', () => {
    const { where, builtAt } = errorOf(action(RUN), { file: 'motd.j2' }) ?? {};
    assert.deepEqual([where, builtAt], ['motd.j2', undefined]);
  });

  it('is not part of `where`, which programs compare', () => {
    assert.equal(errorOf(action(RUN), { task: 'run' })?.where, 'task "run"');
  });

  it('is that of the script or of restart for a handler', () => {
    for (const [handler, line] of [onLine({ name: 'own', script: sh`exit 1` }), onLine(restart('app'))])
      assertLine(notifying(handler), line);
  });

  it('is that of the notifying task for any other handler', () => {
    const [task, line] = onLine(action(RUN, { notify: daemonReload }));
    assertLine(handlerTask('r', daemonReload, [action(RUN), task]), line);
  });

  it("is captured while a user's step overlaps with a shipped one", () =>
    inNewScope(() => {
      Object.assign(activeSteps(), { shipped: 1, others: 1 });
      assertLine(...onLine(action(RUN)));
    }));

  it('is not captured for a shipped role, also after an await', async () => {
    const captured = new Set<string>();
    const build = (name: string) => {
      const task = action(RUN);
      captured.add(`${name} ${BUILT_AT in task}`);
      return [task];
    };
    const roleOf = (name: string) => {
      const step = async () => {
        await Promise.resolve();
        build(name);
        return () => build(name);
      };
      return defineRole({ name, selfContained: true, steps: [step] })();
    };
    const roles = [
      Object.assign(roleOf('shipped'), { [IS_SHIPPED]: Reflect.get(haPolicy(), IS_SHIPPED) }),
      // Calls from specs count as the library's own.
      Object.assign(roleOf('own'), { [IS_SHIPPED]: false }),
    ];
    const inventory = parseInventory('all: {hosts: {h: {}}}', 'hosts.yml');
    await prepare(definePlaybook({ plays: [{ name: 'p', hosts: 'all', roles }] }), { inventory });
    assert.deepEqual([...captured].sort(), ['own true', 'shipped false']);
  });
});
