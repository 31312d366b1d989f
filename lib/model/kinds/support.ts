import type { Task } from '../task.ts';
import { type Kind, kindOf } from './kind.ts';

/** `docs/reference/tasks.md` explains the values. */
type Cells = [
  check: 'yes' | 'unknown',
  drift: 'yes' | 'no need' | 'skipped' | 'counted',
  plan: 'yes' | 'not compared' | 'rejected',
  resume: 'yes',
  undo: 'yes' | 'no need' | 'if reversible' | 'listed',
  confirmed: 'yes' | 'if reversible' | 'rejected' | 'n/a',
  on: 'yes' | 'n/a',
  temporal: 'yes' | 'one worker' | 'rejected',
];

function row(...[check, drift, plan, resume, undo, confirmed, on, temporal]: Cells) {
  return { check, drift, plan, resume, undo, confirmed, on, temporal } as const;
}

export type Support = ReturnType<typeof row>;

/**
 * What each kind of task supports. `result` stands for the tasks that `withResult` makes of an action's result, and `role` for the
 * tasks that another program runs. The errors before a run, the manual and `spec/run/support` read this table.
 */
// biome-ignore format: aligned columns
export const SUPPORT: Readonly<Record<Kind['name'] | 'result' | 'role', Support>> = {
  //             check      drift      plan            resume undo             confirmed        on          temporal
  state:     row('yes',     'yes',     'yes',          'yes', 'if reversible', 'if reversible', 'yes',      'yes'),
  action:    row('yes',     'skipped', 'yes',          'yes', 'if reversible', 'if reversible', 'yes',      'yes'),
  call:      row('yes',     'yes',     'yes',          'yes', 'listed',        'rejected',      'yes',      'yes'),
  wait:      row('yes',     'yes',     'yes',          'yes', 'no need',       'yes',           'yes',      'yes'),
  download:  row('yes',     'yes',     'yes',          'yes', 'no need',       'yes',           'yes',      'one worker'),
  message:   row('yes',     'no need', 'yes',          'yes', 'no need',       'yes',           'yes',      'yes'),
  handler:   row('yes',     'yes',     'yes',          'yes', 'yes',           'yes',           'yes',      'yes'),
  flush:     row('yes',     'no need', 'yes',          'yes', 'no need',       'yes',           'n/a',      'yes'),
  confirm:   row('yes',     'no need', 'yes',          'yes', 'no need',       'rejected',      'n/a',      'yes'),
  inProcess: row('yes',     'yes',     'yes',          'yes', 'no need',       'n/a',           'n/a',      'rejected'),
  result:    row('unknown', 'counted', 'not compared', 'yes', 'if reversible', 'if reversible', 'yes',      'yes'),
  role:      row('yes',     'yes',     'rejected',     'yes', 'listed',        'n/a',           'n/a',      'rejected'),
};

export function supportOf(task: Task): Support {
  return SUPPORT[kindOf(task).name];
}

/** How `drift` treats a task. It skips what runs every time, and counts that if a state or further tasks stay unchecked. */
export function driftSupportOf(task: Task): Support['drift'] {
  if (!task.always || task.call) return supportOf(task).drift;
  if (task.continuation) return SUPPORT.result.drift;
  return task.resources?.length ? 'counted' : SUPPORT.action.drift;
}
