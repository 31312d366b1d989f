// Converts an entry of format 1, which does not say which task has changed which path.
import { reload, restart } from '../../../tasks/services/handlers.ts';
import { keyOf } from '../record/footprint.ts';
import type { About, StoredHandler } from '../store/format.ts';

/** `things` has the paths as the tasks wrote them, and the names of values. */
interface About1 extends Pick<About, 'title' | 'count' | 'values' | 'lost'> {
  readonly handlers: readonly (StoredHandler & { readonly things?: readonly string[] })[];
  readonly things?: readonly string[];
}

const SECRET_VALUE = /^(.*): it has a secret$/;
const SECRET_HANDLER = /^the handler "(.*)": it has a secret, so run it yourself$/;

/** In an entry with several tasks, each listed path and each value is treated as one task. */
export function fromFormat1(
  old: About1,
  list: readonly string[],
): { readonly about: About; readonly lists: readonly (readonly string[])[] } {
  const secret = (pattern: RegExp) => old.lost.flatMap((text) => pattern.exec(text)?.[1] ?? []);
  const values = [...old.values, ...secret(SECRET_VALUE).map((name) => ({ name, key: keyOf(name) }))];
  const handlers: About1['handlers'] = [...old.handlers, ...secret(SECRET_HANDLER).map((name) => ({ name }))];
  // A path behind a symbolic link has another name in its task, so it may have notified any handler.
  const notifiedBy = (item: string) =>
    handlers
      .filter(({ things: items }) => !items || items.includes(item) || !old.things?.includes(item))
      .map(({ name }) => name);
  const separate = [
    ...list.map((item) => ({ values: [], handlers: notifiedBy(item.slice(1)) })),
    ...values.map(({ key, name }) => ({ values: [key], handlers: notifiedBy(name) })),
  ];
  const single = { values: values.map(({ key }) => key), handlers: handlers.map(({ name }) => name) };
  return {
    lists: old.count === 1 ? [list] : list.map((item) => [item]),
    about: {
      ...old,
      tasks: old.count === 1 ? [single] : separate,
      values,
      handlers,
      repeats: repeatsOf(old),
      phase: list.join(),
      isConfirmed: false,
      lost: old.lost.filter((text) => !SECRET_VALUE.test(text) && !SECRET_HANDLER.test(text)),
    },
  };
}

/** Only the default title of a task tells that it restarted a service. */
function repeatsOf({ title, values }: About1): readonly StoredHandler[] {
  const [, unit, state] = /^service ([\w@.:-]+) (restarted|reloaded)$/.exec(title) ?? [];
  if (unit === undefined || values.length === 0) return [];
  const { name, script, afterUndo = script } = (state === 'restarted' ? restart : reload)(unit);
  return [{ name, script: afterUndo.reveal() }];
}
