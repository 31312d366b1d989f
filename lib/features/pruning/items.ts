// What each task creates.

import { argumentsOf } from '../../model/arguments-of.ts';
import { BUILT_IN_REMOVAL, REMOVAL } from '../../model/flow/pruning.ts';
import type { Removable } from '../../model/resources/removable.ts';
import { nameOf } from '../../model/resources/resource.ts';
import { isReadOnly } from '../../model/resources/reversible.ts';
import type { Task, TaskType } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { currentStack } from '../../util/caller.ts';
import { inputError } from '../../util/errors.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';
import { sha256Of } from '../../util/sha256.ts';
import { ownPlace } from '../../util/stack.ts';
import { MISTAKE } from '../../validation/mistakes/unknown-keys.ts';

/** One removable resource of a task, with hashes as its names. */
export type Item = Required<Removable>;

export const hashName = (name: string): string => sha256Of(name, 16);

/** @throws PlayError `input` unless the block can remove what the task creates */
export function requireRemovable(task: Task, block: string): void {
  if (task?.options && (hasTrait(task, 'endsPrunedBlock') || isReadOnly(task))) return;
  const option = task?.options?.once ? 'once' : task?.options?.on !== undefined && 'on';
  if (task?.options && !option && !task.always && itemsOf(task)) return;
  throw inputError(
    `pruned "${block}" can't remove what "${task?.title}" creates${option ? `, because it has ${option}` : ''}`,
    {
      where: ownPlace(currentStack()) ?? {},
      next: 'if nothing needs to remove it, write unpruned(task); a custom task type needs the functions resources and removal',
      cause: MISTAKE,
    },
  );
}

/** Undefined for a task whose effect can't be removed. */
export function itemsOf(task: Task): readonly Item[] | undefined {
  if (argumentsOf(task)['state'] === 'absent') return [];
  return removablesOf(task)?.map(({ names, label = task.title, ...rest }) => ({
    ...rest,
    names: names.map(hashName),
    label: withoutSecrets(label),
  }));
}

/** For any task of the host. Outside a block, it does not matter that a type rejects its removal. */
export function knownItemsOf(task: Task): readonly Item[] | undefined {
  return orUndefined(() => itemsOf(task));
}

type Removal = ReturnType<NonNullable<TaskType<unknown, unknown>['removal']>>;

const removals = new WeakMap<Task, Removal | undefined>();

/** What the `removal` of the task's type returns. */
export function removalOf(task: Task): Removal | undefined {
  return removals.getOrInsertComputed(task, () => Reflect.get(task, REMOVAL)?.());
}

function removablesOf(task: Task): readonly Removable[] | undefined {
  const { resources = [], options } = task;
  const resource = resources.find(({ kind }) => kind === 'line') ?? resources[0];
  const name = resource && nameOf(resource);
  const custom = removalOf(task);
  if (!custom) return Reflect.get(task, BUILT_IN_REMOVAL)?.(name ?? '', options.as);
  if (name === undefined) return undefined;
  const want = {
    script: custom.script,
    customKind: custom.kind,
    result: custom.result,
    adopt: custom.adopt,
    ...(custom.lock && { lock: custom.lock }),
    ...(custom.server && { localId: custom.server.localId, identify: custom.server.identify }),
    ...(custom.server?.list && custom.lock && { alwaysLocks: true }),
  };
  const whole: Removable = {
    type: 'script',
    names: [name],
    want,
    isCreated: (_, state) => !custom.exists(state),
  };
  const parts = custom.parts?.flatMap((part, at) => {
    const label = resources[at] && nameOf(resources[at]);
    return label === undefined ? [] : { ...whole, names: [label], label, want: { ...want, ...part } };
  });
  return parts ?? [whole];
}
