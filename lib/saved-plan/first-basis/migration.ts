// Plans without `basisVersion` hashed the text of ts-play's own scripts and its internal states. They are compared by what they
// mean: the same address, state, changes and diff, and the same scripts of the user.

import { createHash } from 'node:crypto';
import { inspect } from 'node:util';
import type { ShippedModules } from '../../load/loader.ts';
import { notified } from '../../model/handler.ts';
import type { Basis, RunEvent } from '../../model/results/events.ts';
import type { Handler } from '../../model/task.ts';
import type { TaskEvent } from '../../report/state.ts';
import type { PredictedChange } from '../../run/predict/basis.ts';
import { isMaskOf } from '../../util/secrets/masked-diff.ts';
import { type Migration, predictedBy } from '../compare.ts';
import { formerScript } from './script.ts';
import { formerStates } from './state.ts';

/** In place of the hash of a script that ts-play wrote. */
const OURS = 'ts-play';

const WARNING =
  'the plan is from an earlier ts-play, so some arguments that it does not show are not compared, such as the shell of a new user: if variables have changed, make a new plan';

/** The migration for one apply of such a plan. */
export async function firstBasis(shipped: ShippedModules): Promise<Migration> {
  const shippedRoles = new Set(Object.values(await shipped.modules()).flatMap(roleNames));
  const handlers = new Map<string, Map<string, Handler>>();
  const basisOf = (change: PredictedChange): Basis => {
    const { host, role, task, assessment } = change;
    const key = JSON.stringify([host.name, role]);
    const due = handlers.get(key) ?? new Map<string, Handler>();
    handlers.set(key, due);
    for (const handler of notified(task)) if (!due.has(handler.name)) due.set(handler.name, handler);
    const script = shippedRoles.has(role) ? undefined : formerScript(change, due);
    if (task.type === 'handler') due.delete(task.title);
    // A handler's state was whether it is pending. A change with a secret had no state.
    const state = task.type === 'handler' ? (assessment.changes[0]?.what ?? '') : assessment.state;
    return {
      address: hash([host.vars['ansible_host'] ?? host.name, host.vars['ansible_port'] ?? ''].map(String)),
      state: [undefined, ...formerStates(task.type, state)].map(hash).join(' '),
      script: script === undefined ? OURS : hash([script]),
    };
  };
  return { basisOf, events: inTodaysForm, warning: WARNING };
}

function inTodaysForm(planned: readonly RunEvent[], now: readonly RunEvent[]): readonly RunEvent[] {
  const predicted = new Map([...predictedBy(now)].map(([host, tasks]) => [host, [...tasks]]));
  return planned.map((event) => {
    if (event.type !== 'task' || event.status === 'ok' || event.status === 'skipped') return event;
    const left = predicted.get(event.host) ?? [];
    const at = left.findIndex(
      ({ play, role, task }) => play === event.play && role === event.role && isMaskOf(event.task, task),
    );
    const [today] = at < 0 ? [] : left.splice(at, 1);
    return today === undefined ? event : migrated(event, today);
  });
}

/** Takes over the parts that mean the same. The others stay, so that the comparison names them. */
function migrated(planned: TaskEvent, today: TaskEvent): TaskEvent {
  const { basis: was } = planned;
  const { basis: is } = today;
  return {
    ...planned,
    task: today.task,
    // Today's titles and diffs may hide more secrets than those of the plan.
    diff: isMaskOf(planned.diff ?? '', today.diff ?? '') ? today.diff : planned.diff,
    basis: was &&
      is && {
        address: was.address,
        state: is.state.split(' ').includes(was.state) ? is.state : was.state,
        script: is.script === OURS ? OURS : was.script,
      },
  };
}

function roleNames(module: object): readonly string[] {
  return Object.values(module).flatMap(
    (value: { readonly definition?: { readonly name: string } }) => value.definition?.name ?? [],
  );
}

function hash(value: unknown): string {
  const text = inspect(value, {
    depth: null,
    maxArrayLength: null,
    maxStringLength: null,
    breakLength: Number.POSITIVE_INFINITY,
  });
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}
