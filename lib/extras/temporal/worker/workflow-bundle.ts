import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { codeCache } from '../../../load/code-cache.ts';
import { defaultCacheDir } from '../../../run/options.ts';
import { packageRoot } from '../../../util/package.ts';
import { digest } from '../fingerprint.ts';
import { sdk } from '../sdk.ts';

/** The workflow together with the installed SDK, for its sandbox. It is cached, because bundling takes most of a worker's start. */
export async function workflowBundle(): Promise<{ readonly code: string }> {
  const { bundleWorkflowCode, DefaultLogger } = sdk('worker');
  const require = createRequire(import.meta.url);
  const workflowsPath = join(packageRoot, 'dist/bundle/temporal-workflow.js');
  const versions = ['worker', 'workflow'].map((name) => require(`@temporalio/${name}/package.json`).version);
  const folder = codeCache(defaultCacheDir());
  const file = folder && join(folder, `temporal-${digest(`${versions}${readFileSync(workflowsPath)}`)}.js`);
  try {
    if (file) return { code: readFileSync(file, 'utf8') };
  } catch {
    // This is the first start.
  }
  const { code } = await bundleWorkflowCode({ workflowsPath, logger: new DefaultLogger('ERROR') });
  try {
    if (file) writeFileSync(`${file}.${process.pid}`, code, { mode: 0o600 });
    if (file) renameSync(`${file}.${process.pid}`, file);
  } catch {
    // The next start bundles it again.
  }
  return { code };
}
