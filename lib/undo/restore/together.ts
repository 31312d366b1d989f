// The things that notify one handler belong together, like a certificate and its key. If one has no copy, all of them stay.
import type { StoredHandler } from '../store/format.ts';
import type { RecordedEntry } from './read.ts';

/** Why a path or a value of an entry stays; undefined if nothing holds it. */
export type Held = (entry: RecordedEntry, name: string) => string | undefined;

/** The handlers that a path or a value has notified. One that has another name than in its task, because of a link, may have notified all. */
export function handlersOf({ about }: RecordedEntry, name: string): readonly StoredHandler[] {
  const isIn = (things: readonly string[] = []) =>
    things.some((each) => name === each || name.startsWith(`${each}/`));
  return isIn(about.things) ? about.handlers.filter(({ things }) => isIn(things)) : about.handlers;
}

/** @param blocked for each handler that must not run, what can't go back */
export function heldBy(blocked: ReadonlyMap<string, string>): Held {
  return (entry, name) => {
    const handler = blocked.size > 0 && handlersOf(entry, name).find((each) => blocked.has(each.name));
    if (!handler) return undefined;
    return `"${handler.name}" needs it together with ${blocked.get(handler.name)}, which can't go back; --force takes it back alone`;
  };
}
