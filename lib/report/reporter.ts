import { jsonReporter } from './json.ts';
import type { Output, Reporter, ReporterOptions } from './options.ts';
import { plainReporter } from './plain.ts';
import { forTerminal } from './text/printable.ts';

export type { Output, Reporter, ReporterOptions } from './options.ts';

/** The reporter for an output. `live` falls back to `plain` when stdout can't be redrawn. */
export async function createReporter(output: Output, options: ReporterOptions): Promise<Reporter> {
  if (output === 'json') return jsonReporter(options);
  if (output === 'plain' || !canRedraw(options)) return forTerminal(plainReporter(options));
  // Loaded only when used: listr2 adds to the start-up time, and the other reporters don't need it.
  const { liveReporter } = await import('./live/reporter.ts');
  return forTerminal(liveReporter(options));
}

/** Whether output has colours by default. */
export function hasColour({ isTTY }: ReporterOptions['stdout']): boolean {
  return isTTY === true && process.env['NO_COLOR'] === undefined;
}

export function canRedraw({ stdout }: ReporterOptions): boolean {
  return stdout.isTTY === true && process.env['TERM'] !== 'dumb';
}
