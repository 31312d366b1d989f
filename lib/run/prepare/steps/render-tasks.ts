import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { factBook } from '../../../inventory/facts/book.ts';
import type { InventoryHost, Value, Vars } from '../../../inventory/inventory.ts';
import { withDecryptedStrings } from '../../../inventory/vars/decrypted-strings.ts';
import { asRefusal } from '../../../inventory/vars/evaluation.ts';
import { renderTemplate } from '../../../inventory/vars/template-file.ts';
import type { HostScope } from '../../../inventory/vars/template-scope.ts';
import { overlay } from '../../../inventory/vars/templates.ts';
import { BUILT_AT } from '../../../model/built-at.ts';
import type { RoleUse } from '../../../model/role.ts';
import type { Task } from '../../../model/task.ts';
import { isTemplatedTask, type TemplatedTask } from '../../../model/templated-task.ts';
import { asPlayError, inputError } from '../../../util/errors.ts';
import { Mistakes } from '../../../util/mistakes.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { isDecrypted, originOf } from '../../../util/secrets/decrypted-secret.ts';
import { findOrigin, hasPlainValues } from '../../../util/secrets/plain-values.ts';
import { secretsIn } from '../../../util/secrets/secret.ts';
import { oddTextsOf } from '../../../validation/mistakes/odd-texts.ts';
import type { CheckedVars } from '../../../validation/schema/schema.ts';

/** What the templates of a step see on one host. */
export interface Rendering extends HostScope {
  /** Those of `-e`. */
  readonly extra: Vars;
  /** The variables of the role or the play, and those that describe the run. */
  layers(): readonly CheckedVars[];
  /** The template of another task is not rendered: its variables may be missing. */
  selected(task: Task): boolean;
}

/**
 * The tasks with their templates rendered. One that lacks facts stays as it is, and the book of facts knows.
 * @throws PlayError `input` with the mistakes of all templates
 */
export function renderTasks(tasks: readonly Task[], rendering: Rendering): readonly Task[] {
  if (!tasks.some(isTemplatedTask)) return tasks;
  const { host, extra } = rendering;
  const vars = ([extra, ...rendering.layers()] as readonly Vars[]).reduce(overlay, host.vars);
  const mistakes = new Mistakes();
  const missing: string[] = [];
  const all = tasks.map((task) => {
    if (!isTemplatedTask(task) || !rendering.selected(task)) return task;
    const attempt = mistakes.attempt(() => factBook().attempt(() => rerenderable(task, vars, rendering)));
    missing.push(...(attempt?.missing ?? []));
    return attempt === undefined || attempt.missing ? task : attempt.value;
  });
  if (mistakes.error) throw asRefusal(mistakes.error);
  if (missing.length > 0) factBook().miss(missing, 'template');
  return all;
}

/** The rendered task. It is rendered again if an earlier task may have written the template, or a file that it reads. */
function rerenderable(task: TemplatedTask, vars: Vars, rendering: Rendering): Task {
  const { template, ...unrendered } = task;
  const paths = task.sources?.paths ?? [template.source];
  const source = paths.find(existsSync);
  const reread = (): Task => {
    const { value } = factBook().attempt(() => rerenderable(task, vars, rendering));
    if (value) return value;
    throw inputError(`the template ${template.source} needs facts that were not gathered`, {
      next: 'create the template in an earlier play',
    });
  };
  const sources = { paths, isTemplate: true, reread };
  try {
    return {
      ...rendered(source ? { ...task, template: { ...template, source } } : task, vars, rendering),
      sources,
    };
  } catch (thrown) {
    if (source !== undefined) throw thrown;
    return { ...unrendered, sources: { ...sources, error: asPlayError(thrown, 'input') } };
  }
}

function rendered(task: TemplatedTask, vars: Vars, { host, inventory, extra }: Rendering): Task {
  const { template, title, options, blocks, continuation, follows } = task;
  const { source, path } = template;
  const about = {
    template_path: source,
    template_fullpath: source,
    template_destpath: path,
    template_host: hostname(),
  };
  const own = Object.entries({ ...about, ...withRestoredSecrets(template.vars) }).filter(
    ([name, value]) => value !== undefined && !Object.hasOwn(extra, name),
  );
  try {
    const text = renderTemplate(template, overlay(vars, Object.fromEntries(own) as Vars), {
      host,
      inventory,
    });
    return {
      ...task.withText(text),
      title,
      options,
      ...{ odd: oddTextsOf(task) },
      callSite: task.callSite,
      ...{ [BUILT_AT]: Reflect.get(task, BUILT_AT) },
      ...(blocks && { blocks }),
      ...(task.confirmed && { confirmed: task.confirmed }),
      ...(continuation && { continuation }),
      ...(follows && { follows }),
    };
  } catch (thrown) {
    throw asPlayError(thrown, 'input', { host: host.name, task: title });
  }
}

/**
 * Code and schemas turn secrets into ordinary strings. A template needs the secrets, because a filter can change their text.
 * @param original a variable before that conversion; if it is the same, the variable has no secret
 */
export function withRestoredSecrets<T extends object>(vars: T, original?: (name: string) => unknown): T {
  if (!hasPlainValues()) return vars;
  const slots: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(vars);
  for (const [name, slot] of Object.entries(slots)) {
    const restore = (value: Value) => {
      const restored = withDecryptedStrings(value, findOrigin);
      if (secretsIn(restored).length === 0) return restored;
      const before = original?.(name);
      if (isDeepStrictEqual(before, value)) return value;
      // The variable's own secrets are certain, unlike the words that a search finds.
      const own = new Map(
        secretsIn(before)
          .filter(isDecrypted)
          .map((each) => [each.reveal(), originOf(each)]),
      );
      return withDecryptedStrings(value, (text) => own.get(text) ?? findOrigin(text));
    };
    const { get, value } = slot;
    // A getter may need facts, so it must not run yet.
    if (get) slot.get = () => restore(get.call(vars));
    else slot.value = restore(value);
  }
  return Object.defineProperties({}, slots) as T;
}

/** The value that the inventory or the schema gives a role's variable; undefined if it can't be evaluated without the role. */
export function originalVar(host: InventoryHost, { schema }: RoleUse, name: string): unknown {
  return orUndefined(
    () => factBook().attempt(() => host.vars[name] ?? schema.properties[name]?.default).value,
  );
}
