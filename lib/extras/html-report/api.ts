import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RecordedRun } from '../../model/results/recorded-run.ts';
import { packageRoot, refuseBundled } from '../../util/package.ts';
import { reportPage } from './page.ts';

/** Renders a run as a self-contained HTML page. */
export function htmlPage(run: RecordedRun): string {
  refuseBundled();
  const code = (name: string) => readFileSync(join(packageRoot, 'dist/bundle', name), 'utf8');
  return reportPage(run, { script: code('report.js'), style: code('report.css') });
}
