import type { ValidateFunction } from 'ajv';
import type { RunEvent } from '../model/results/events.ts';
import { quickAjv } from '../util/ajv.ts';

type Fields = Readonly<Record<string, object>>;

const text = { type: 'string' };
const number = { type: 'number' };
const flag = { type: 'boolean' };
const list = (items: object) => ({ type: 'array', items });
const byName = (item: object) => ({ type: 'object', additionalProperties: item });
const all = (schema: object, names: string) =>
  Object.fromEntries(names.split(' ').map((name) => [name, schema]));
/** Further fields are allowed: a later version can add some without a new format. */
const record = (required: Fields, optional: Fields = {}) => ({
  type: 'object',
  required: Object.keys(required),
  properties: { ...required, ...optional },
});
const event = (required: Fields, optional?: Fields) =>
  record({ at: number, ...required }, { pending: list(text), ...optional });

/** The fields that readers rely on, by the type of a line. */
function schemas(): Readonly<Record<RunEvent['type'] | 'journal', object>> {
  const ref = all(text, 'id play role host task');
  const error = record(all(text, 'kind what'), all(text, 'where source builtAt why next'));
  const play = { play: text, hosts: list(text) };
  const status = {
    enum: ['ok', 'changed', 'would change', 'unknown', 'failed', 'ignored', 'rescued', 'skipped'],
  };
  const counts = record(
    all(number, 'ok changed unknown failed ignored rescued unreachable skipped roundTrips'),
  );
  return {
    journal: record(
      { ...all(text, 'program started folder playbook'), ...all(list(text), 'args inventory'), check: flag },
      { limit: text, sources: byName(text), request: record({ playbook: text }) },
    ),
    run: event({ playbook: text, check: flag, plays: list(record(play)) }),
    play: event(play),
    connecting: event({ host: text }),
    connected: event({ host: text, durationMs: number }),
    unreachable: event({ host: text, error }),
    'slow-query': event({ ...all(text, 'host fact'), durationMs: number, hasEnded: flag }),
    gate: event({ ...all(text, 'play gate moment'), reasons: list(text), durationMs: number }),
    report: event(all(text, 'play role title text')),
    warning: event({ text }, { host: text, code: text }),
    role: event({ ...all(text, 'play role host'), tasks: list(text) }, { step: text }),
    applying: event(ref),
    applied: event(ref),
    output: event({ ...ref, stream: text, line: text }),
    script: event(all(text, 'host script stdout stderr'), { as: text, code: number }),
    task: event(
      { ...ref, status, changes: list(record({ what: text }, all(text, 'from to'))), durationMs: number },
      {
        ...all(text, 'step diff preview inputs reason'),
        error,
        dependsOn: list(text),
        code: number,
        review: record({}, { subject: text, variant: number, ...all(flag, 'removes irreversible') }),
        basis: record(all(text, 'address state script')),
      },
    ),
    'role-end': event({ ...all(text, 'play role host'), ok: flag }),
    'host-failed': event({ play: text, host: text, error }),
    'play-end': event({ play: text }, { unfinished: list(text) }),
    error: event({ error }, { host: text }),
    recap: event(
      { exitCode: number, durationMs: number, hosts: byName(counts) },
      { interrupted: list(record(ref)) },
    ),
  };
}

const compiled = new Map<string, ValidateFunction>();

/** What is wrong with a parsed line of a journal; undefined if nothing is. */
export function flawOf(line: unknown): string | undefined {
  const type = typeof line === 'object' && line !== null && 'type' in line ? line.type : undefined;
  if (typeof type !== 'string') return 'it has no type';
  const validate = compiled.get(type) ?? compile(type);
  if (validate === undefined) return 'its type is unknown';
  const [first] = validate(line) ? [] : (validate.errors ?? []);
  return first && `${type}${first.instancePath} ${first.message}`;
}

function compile(type: string): ValidateFunction | undefined {
  const schema = new Map(Object.entries(schemas())).get(type);
  if (schema !== undefined) compiled.set(type, quickAjv({ allErrors: false }).compile(schema));
  return compiled.get(type);
}
