// What a task would send, for the reviewer of a plan.

import { inspect } from 'node:util';
import { argumentsOf } from '../../model/arguments-of.ts';
import { isRescue } from '../../model/flow/block.ts';
import { isHandlerTask, tasksOfHandler } from '../../model/handler.ts';
import type { Assessment, Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { MASK } from '../../util/secrets/conversions.ts';
import { SECRET_NAME } from '../../util/secrets/origin.ts';
import { Script, sh } from '../../util/sh.ts';
import { summarized } from '../../util/shell/summary.ts';
import { callerFile } from '../../util/stack.ts';
import { MAX_LINES } from '../../util/text/diff.ts';
import { isPlainObject } from '../../validation/mistakes/unknown-keys.ts';
import { applyOf } from './basis.ts';

interface Setting {
  readonly isSelfContained?: boolean | undefined;
  readonly user: string | undefined;
  /** Only an Ansible module knows which of its arguments are secret, so they come from its answer. */
  readonly callArguments?: Readonly<Record<string, unknown>> | undefined;
}

/**
 * The arguments and scripts that neither the title nor the diff shows.
 * @param assessment missing if check mode could not assess the task
 */
export function taskPreview(
  task: Task,
  diff: string,
  assessment: Assessment | undefined,
  { isSelfContained, user, callArguments }: Setting,
): string {
  const isScript = hasTrait(task, 'runsScript') || isHandlerTask(task);
  if (task.call && !callArguments)
    return isRescue(task) ? field('arguments', '(hidden until the module runs)') : '';
  // The task types of a self-contained role describe their changes.
  if (task.say || (isSelfContained && !isScript)) return '';
  if (tasksOfHandler(task) || hasTrait(task, 'isBookkeeping')) return '';
  const { ...fields }: Record<string, unknown> = callArguments ?? argumentsOf(task);
  if (fields['secret'] === true) return field('arguments', MASK);
  const isDiffWhole = diff !== '' && diff.split('\n').length <= MAX_LINES;
  if (hasTrait(task, 'writesFile')) fields['content'] = isDiffWhole ? undefined : contentOf(task);
  const { validate } = fields;
  if (typeof validate === 'function') fields['validate'] = validate(sh`FILE`);
  const script = isHandlerTask(task) ? task.handler.script : assessment && applyOf(assessment)?.script;
  if (script && !fields['run'] && (isHandlerTask(task) || isOwn(script))) fields['script'] = script;
  const { as = isScript ? user : undefined, env, once } = task.options;
  if (isScript) fields['env'] = { ...env, ...Object(fields['env']) };
  const { within, login } = task.confirmed?.of ?? {};
  const confirmed = within && `rolled back unless ${login?.user ?? 'the run'} can log in within ${within} s`;
  const words = task.title.split(/[:,]? /);
  return Object.entries({ ...fields, as, once, confirmed })
    .map(([name, value]) => [name, textOf(name, value)] as const)
    .filter(
      ([name, text]) =>
        text !== '' && text !== task.title && !(/^(?:path|names?)$/.test(name) && words.includes(text)),
    )
    .map(([name, text]) => field(name, text))
    .join('\n');
}

/** The diff against a missing file has the whole content, as far as it may be shown. */
function contentOf(task: Task): string | undefined {
  const [change] =
    orUndefined(() => task.assess({ code: 0, stdout: 'absent', stderr: '' }, []).changes) ?? [];
  return change && (change.text?.after ?? '(secret, binary or too large to show)');
}

/** Whether a custom task type has written the script. */
function isOwn({ source }: Script): boolean {
  if (source?.place) return callerFile(source.place) !== undefined;
  return source?.values.some((value) => value instanceof Script && isOwn(value)) ?? false;
}

function textOf(name: string, value: unknown, depth = 0): string {
  if (value === undefined || typeof value === 'function' || depth > 5) return '';
  if (typeof value === 'boolean') return String(value);
  if (name === 'headers' || (name !== 'key' && SECRET_NAME.test(name))) return MASK;
  if (value instanceof Script) return summarized(value);
  if (typeof value === 'string') return value;
  if (Array.isArray(value)) return value.map((item) => textOf('', item, depth + 1)).join(', ');
  if (!isPlainObject(value)) return inspect(value);
  return Object.entries(value)
    .map(([key, item]) => `${key}=${textOf(key, item, depth + 1)}`)
    .join('\n');
}

function field(name: string, text: string): string {
  const rows = text
    .replaceAll(/(?<=BEGIN[A-Z ]*PRIVATE KEY-----).*?(?=-----END|$)/gs, MASK)
    .replace(/[ \t\n]+$/, '')
    .split('\n');
  return rows.length === 1 ? `  ${name}: ${rows[0]}` : [`  ${name}:`, ...rows].join('\n  | ');
}
