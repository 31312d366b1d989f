// What each task type creates. Records on hosts contain these items, so their form must stay readable.

import { argumentsOf } from '../../model/arguments/arguments-of.ts';
import { REMOVAL } from '../../model/flow/pruning.ts';
import { MISTAKE } from '../../model/mistakes/unknown-keys.ts';
import { nameOf } from '../../model/resources/resource.ts';
import { isReadOnly } from '../../model/resources/reversible.ts';
import type { Assessment, Task, TaskType } from '../../model/task.ts';
import { currentStack } from '../../util/caller.ts';
import { inputError } from '../../util/errors.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';
import { reveal } from '../../util/secrets/secret.ts';
import { sh } from '../../util/sh.ts';
import { sha256Of } from '../../util/sha256.ts';
import { ownPlace } from '../../util/stack.ts';
import { type AuthorizedKeyWant, wantedKeys } from '../accounts/authorized-key.ts';
import { describeKey, formatKey, parseKey } from '../accounts/public-key.ts';
import { linesOf, pattern } from '../edits/edit.ts';
import type { LineWant } from '../edits/line.ts';
import type { TextBlockWant } from '../edits/text-block.ts';
import { hostPath } from '../support/paths.ts';
import type { PathRemoval } from './remove-path.ts';

/** One removable resource of a task. */
export interface Item {
  /** Hashes of its names. The first identifies its record, and a task that has any of them manages the resource. */
  readonly names: readonly string[];
  /** For messages. */
  readonly label: string;
  /** The task that removes it. */
  readonly type: 'path' | 'user' | 'group' | 'key' | 'line' | 'textBlock' | 'cron' | 'service' | 'script';
  readonly want: Readonly<Record<string, unknown>>;
  isCreated(assessment: Assessment): boolean;
}

export const hashName = (name: string): string => sha256Of(name, 16);

/** @throws PlayError `input` unless the block can remove what the task creates */
export function requireRemovable(task: Task, block: string): void {
  if (task?.options && (task.type === 'pruned' || isReadOnly(task))) return;
  const option = task?.options?.once ? 'once' : task?.options?.on !== undefined && 'on';
  if (task?.options && !option && !task.always && itemsOf(task)) return;
  throw inputError(
    `pruned "${block}" can't remove what "${task?.title}" creates${option ? `, because it has ${option}` : ''}`,
    {
      where: ownPlace(currentStack()) ?? {},
      next: 'move the task outside pruned(); a custom task type needs the functions resources and removal',
      cause: MISTAKE,
    },
  );
}

/** Undefined for a task whose effect can't be removed. */
export function itemsOf(task: Task): readonly Item[] | undefined {
  const want = argumentsOf(task);
  const { path, name, user, secret, state } = want;
  const resource = (kind?: string) => task.resources?.find((each) => each.kind === (kind ?? each.kind));
  const item = (
    type: Item['type'],
    names: readonly string[],
    args: Item['want'],
    isCreated: Item['isCreated'],
    label = task.title,
  ): Item => ({ type, names: names.map(hashName), want: args, isCreated, label: withoutSecrets(label) });
  const isNew = ({ changes }: Assessment) =>
    changes[0]?.from === 'absent' && /^(?:file|link|directory|user|group)$/.test(changes[0].what);
  const pathItem = (kind: PathRemoval['kind']) => {
    const id = hostPath(String(path));
    return item('path', [`file ${id}`], { path: id, kind, secret }, isNew, kind === 'emptied' ? '' : id);
  };
  const rowsIn = (found: Assessment) => linesOf(String(Object(found.state).text));
  const part = nameOf(resource('line') ?? resource() ?? { kind: '', id: '' });
  const custom: ReturnType<NonNullable<TaskType<unknown, unknown>['removal']>> | undefined = Reflect.get(
    task,
    REMOVAL,
  )?.();
  if (state === 'absent') return [];
  if (custom)
    return (
      resource() && [
        item('script', [part], { script: custom.script }, (found) => !custom.exists(found.state)),
      ]
    );
  const container = want['create'] && path ? [pathItem('emptied')] : [];
  switch (task.type) {
    case 'file':
    case 'template':
      // Others own the content of such a file.
      return [pathItem(want['update'] === false ? 'data' : 'file')];
    case 'link':
    case 'directory':
      return [pathItem(task.type)];
    case 'user':
    case 'group':
      return [item(task.type, [part], { name, force: want['force'] }, isNew)];
    case 'authorizedKey':
      return wantedKeys(want as unknown as AuthorizedKeyWant).map((key) =>
        item(
          'key',
          [`key ${describeKey({ ...key, comment: '' })} of ${path ?? user}`],
          { user, path, key: formatKey(key) },
          (found) => !rowsIn(found).some((row) => parseKey(row)?.data === key.data),
          `key ${describeKey(key)} of ${user}`,
        ),
      );
    case 'line': {
      const { line = '', match, backrefs, validate } = want as unknown as LineWant;
      const names = [`line ${hostPath(String(path))} ${reveal(line)}`, ...(match ? [part] : [])];
      const isAdded = (found: Assessment) =>
        !rowsIn(found).some((row) => row === reveal(line) || pattern(match)?.test(row));
      return backrefs
        ? undefined
        : [
            ...container,
            item('line', names, { path, line, secret, validate: validate?.(CANDIDATE) }, isAdded),
          ];
    }
    case 'textBlock': {
      const { marker, content, validate } = want as unknown as TextBlockWant;
      const args = {
        path,
        marker,
        secret: secret ?? (typeof content === 'object' || undefined),
        validate: validate?.(CANDIDATE),
      };
      const begin = part.slice(`line ${hostPath(String(path))} `.length).trim();
      return [
        ...container,
        item('textBlock', [part], args, (found) => !rowsIn(found).some((row) => row.trim() === begin)),
      ];
    }
    case 'cron': {
      const args = { name, user, file: want['file'], value: want['value'] === undefined ? undefined : '' };
      return [
        item(
          'cron',
          [`${part}${(user ?? want['file']) ? '' : (task.options.as ?? '')}`],
          args,
          (found) => isNew(found) || found.changes[0]?.from === undefined,
        ),
      ];
    }
    case 'service': {
      const unit = { name, user, scope: want['scope'] };
      const property = (what: string, args: object) =>
        item(
          'service',
          [`${part} ${what}`],
          { ...unit, ...args },
          ({ changes }) => changes.some((each) => each.what === what),
          `${part} (${what})`,
        );
      return [
        ...(want['masked'] ? [property('masked', { masked: false })] : []),
        ...(want['enabled'] ? [property('enabled', { enabled: false })] : []),
        ...(state === 'started' ? [property('running', { state: 'stopped' })] : []),
      ];
    }
    default:
      return undefined;
  }
}

const CANDIDATE = sh`"$candidate"`;
