import {
  callback,
  checkKinds,
  count,
  either,
  flag,
  having,
  hidden,
  type Kinds,
  listOf,
  object,
  text,
  texts,
} from '../util/kinds.ts';
import type { RunOptions } from './options.ts';

/** What the option `undo` must be. */
export const UNDO: Kinds<RunOptions>['undo'] = [
  (value) => typeof value === 'boolean' || (typeof value === 'string' && /^\/.*[^/]$/.test(value)),
  'true, false or an absolute path without a final slash',
];

/** What the options of a run must be. */
export const RUN_OPTIONS: Kinds<RunOptions> = {
  inventory: having('the result of await loadInventory(…)', 'hosts', 'groups'),
  extraVars: having("the result of await parseExtraVars(['name=value'])", 'vars'),
  signal: having('an AbortSignal', 'aborted'),
  become: either(flag, text),
  reconnectSeconds: [(value) => typeof value === 'number' && value >= 0, 'a number of seconds'],
  connections: listOf(object),
  forks: count,
  playbookName: text,
  limit: text,
  startAtTask: text,
  becomeMethod: text,
  user: text,
  privateKeyFile: text,
  cacheDir: text,
  roles: texts,
  tags: texts,
  skipTags: texts,
  check: flag,
  drift: flag,
  syntaxCheck: flag,
  designOnly: flag,
  basis: flag,
  diff: flag,
  scripts: flag,
  write: flag,
  acceptNew: flag,
  secretStringMethods: flag,
  wait: flag,
  undo: UNDO,
  follow: flag,
  password: hidden,
  becomePassword: hidden,
  vault: object,
  earlierPlan: object,
  onEvent: callback,
  ask: callback,
  connect: callback,
  confirm: callback,
  refuse: callback,
  basisOf: callback,
  finished: callback,
  made: callback,
  hashKey: callback,
};

/** @throws PlayError `input` for unknown options and wrong values: a misspelt `check` must not change hosts */
export function checkOptions(options: RunOptions): void {
  checkKinds(options, 'a run', RUN_OPTIONS, 'inventory');
}
