import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import type { Offered, RunOptions } from '../run/options.ts';
import type { PreparedRun } from '../run/prepare/check-input.ts';
import { prepareWith } from '../run/prepare/prepare.ts';
import type { Purpose } from '../run/prepare/steps/preview.ts';
import type { RunResult } from '../run/result.ts';
import { executeWith } from '../run/run.ts';
import { asRun } from '../util/as-run.ts';
import { interruptible } from '../util/interrupt.ts';
import { checkOptions } from '../util/shapes/check-options.ts';
import { OPTION_SHAPES } from '../util/shapes/option-shapes.ts';
import type { WithUndefined } from '../util/with-undefined.ts';
import { featuresWith } from './index.ts';
import type { ListedPlay } from './listing.ts';
import { listPlays } from './listing.ts';

// The entry points of the engine, with all features.

/** Runs a playbook with the secrets and caches of the current run. @throws PlayError `input` */
export function execute(playbook: Playbook | ParametricPlaybook, options: RunOptions): Promise<RunResult> {
  return executeWith(featuresWith(), playbook, options);
}

/** The checks of {@link prepare}, within the current run. See {@link prepareWith}. */
export function prepareRun(
  playbook: Playbook | ParametricPlaybook,
  options: RunOptions,
  isChecked = false,
  purpose?: Purpose,
): Promise<PreparedRun> {
  return prepareWith(featuresWith(), playbook, options, { isChecked, purpose });
}

/** What a run would do, as far as it is known without a host. */
export interface Prepared {
  /** The plays that have hosts, in order. */
  readonly plays: readonly ListedPlay[];
  readonly warnings: readonly {
    readonly code?: string | undefined;
    readonly host?: string | undefined;
    readonly text: string;
  }[];
}

/**
 * Validates a playbook, and lists its hosts and tasks. It contacts no host and writes nothing.
 * @throws PlayError `input` with all mistakes; `aborted` if the signal aborts
 */
export function prepare(
  playbook: WithUndefined<Playbook | ParametricPlaybook>,
  runOptions: Offered<RunOptions>,
): Promise<Prepared> {
  const options = runOptions as RunOptions;
  return asRun(async () => {
    checkOptions(options, 'a run', OPTION_SHAPES.RunOptions);
    return interruptible(options.signal, async () => {
      const prepared = await prepareRun(playbook as Playbook, { ...options, write: false }, false, 'prepare');
      return { plays: await listPlays(prepared), warnings: prepared.warnings.events };
    });
  });
}
