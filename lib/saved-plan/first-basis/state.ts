// The states of the built-in task types, as plans with the first basis hashed them. A type that gets a new field needs no change
// here. One that renames or drops a field must rebuild it here.

type Fields = Readonly<Record<string, unknown>>;

const ENTRY = 'kind size mode uid gid user group';
const PACKAGES = 'manager installed broken newer held stale';

/** The fields of each type's state, in their order. */
const STATES: Readonly<Record<string, string>> = {
  archive: 'entry full stamp',
  command: 'open',
  directory: ENTRY,
  file: 'entry sha256 text',
  group: 'gid users',
  line: 'entry text',
  link: 'kind to',
  package: PACKAGES,
  'package-files': PACKAGES,
  'package-repository': 'manager sums',
  reboot: 'reasons',
  service: 'load active sub file path type remains needsReload unread installable',
  sysctl: 'running persisted',
  user: 'account missing',
};

const PARTS: Readonly<Record<string, string>> = {
  entry: ENTRY,
  account: 'uid comment home shell group groups hasHome',
};

/** The forms that a state can have in such a plan. That of a user's own type is always among them. */
export function formerStates(type: string, state: unknown): readonly unknown[] {
  if (type === 'download') return [state, (state as Fields | undefined)?.['sha256']];
  const fields = STATES[type];
  if (fields === undefined) return [state];
  // The state after an earlier line of the same file had another order.
  return [state, only(fields, state), ...(type === 'line' ? [only('text entry', state)] : [])];
}

function only(fields: string | undefined, value: unknown): unknown {
  if (fields === undefined || typeof value !== 'object' || value === null) return value;
  const names = fields.split(' ').filter((name) => name in value);
  return Object.fromEntries(names.map((name) => [name, only(PARTS[name], (value as Fields)[name])]));
}
