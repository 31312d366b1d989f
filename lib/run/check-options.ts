import { checkKinds } from '../util/kinds.ts';
import { RUN_OPTIONS } from './option-table.ts';
import type { RunOptions } from './options.ts';

/** @throws PlayError `input` for unknown options and wrong values: a misspelt `check` must not change hosts */
export function checkOptions(options: RunOptions): void {
  checkKinds(options, 'a run', RUN_OPTIONS, 'inventory');
}
