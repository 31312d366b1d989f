import type { EventError, Listener, RunEvent } from '../model/results/events.ts';
import { exitCodeOf } from '../model/results/exit-code.ts';
import { describePlace, errorsIn, MOST_ERRORS, type PlayError, sourceLine } from '../util/errors.ts';
import { jsonWithoutSecrets, maskedMessage, type Redactor } from '../util/secrets/redact.ts';
import { errorIn } from './summary.ts';

/**
 * Fields that are not redacted. They contain only fixed words and names from the playbook and the inventory, never output of
 * a host. If a secret equals such a name, for example `web`, the name must stay visible.
 */
const NAMES = new Set(['type', 'id', 'play', 'plays', 'role', 'host', 'hosts', 'status', 'stream', 'kind']);

/** At the top level of an event, also the user names, host names and hashes that `undo` and `resume` read from the journal. */
const EVENT_NAMES = new Set([...NAMES, 'record', 'unfinished', 'made', 'code']);

/** Wraps a listener: known secrets are removed from the events that it receives. */
export function redacting(listener: Listener, redactor: Redactor): Listener {
  const maskText = (text: string) => redactor.clean(text);
  const maskMessage = (text: string) => maskedMessage(text, redactor);
  return (event) => {
    const copy = cleaned(event, event.type === 'warning' ? maskMessage : maskText, EVENT_NAMES) as RunEvent;
    const error = 'error' in event &&
      event.error && { error: cleaned(event.error, maskMessage, EVENT_NAMES) };
    listener(Object.assign(copy, error));
  };
}

/** Converts an error to its form in events. */
export function eventError(error: PlayError): EventError {
  const where = describePlace({ ...error.where, host: undefined });
  const source = sourceLine(error);
  return {
    kind: error.kind,
    code: error.code ?? error.kind,
    ...(error.impact && { impact: error.impact }),
    what: error.what,
    ...(where ? { where } : {}),
    ...(source ? { source } : {}),
    ...(error.why ? { why: error.why } : {}),
    ...(error.next ? { next: error.next } : {}),
  };
}

function cleaned(value: unknown, mask: (text: string) => string, names = NAMES): unknown {
  if (typeof value === 'string') return mask(value);
  if (Array.isArray(value)) return value.map((item) => cleaned(item, mask));
  if (typeof value !== 'object' || value === null) return value;
  const copy: Record<string, unknown> = { ...value };
  for (const key of Object.keys(copy)) if (!names.has(key)) copy[key] = cleaned(copy[key], mask);
  return copy;
}

/** The last events of a run that ended with an error, without secrets. */
export function lastEvents(error: PlayError): readonly RunEvent[] {
  const causes = errorsIn(error)
    .slice(0, MOST_ERRORS)
    .map((each) => {
      const { host } = each.where;
      return { type: 'error', ...(host === undefined ? {} : { host }), error: eventError(each) };
    });
  const events = causes.map((cause) => JSON.parse(jsonWithoutSecrets(cause)) as RunEvent);
  const errors = events.flatMap((event) => errorIn(event) ?? []);
  return [...events, { type: 'recap', exitCode: exitCodeOf(error), durationMs: 0, hosts: {}, errors }];
}
