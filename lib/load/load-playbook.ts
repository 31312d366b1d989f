import type { Shipped } from '../cli/shipped.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import { inputError } from '../util/errors.ts';
import { importCode } from './import-code.ts';

/** A playbook, and the user's files that it was loaded from. */
export interface LoadedPlaybook {
  readonly path: string;
  readonly playbook: Playbook | ParametricPlaybook;
  readonly files: readonly string[];
}

/**
 * Loads a TypeScript playbook; caches the compiled code in `cacheDir`.
 * @throws PlayError `input` with the place of an error that the playbook throws
 */
export async function loadPlaybook(
  path: string,
  cacheDir: string,
  shipped: Pick<Shipped, 'modules' | 'deprecatedModules'>,
): Promise<LoadedPlaybook> {
  const modules = { ...(await shipped.modules()), ...(await shipped.deprecatedModules?.()) };
  const { exported, files } = await importCode(path, 'playbook', cacheDir, modules);
  if (!isPlaybook(exported)) {
    throw inputError('the playbook has no plays', {
      where: { file: path },
      next: 'end it with: export default definePlaybook({ plays: [ … ] })',
    });
  }
  return { path, playbook: exported, files };
}

function isPlaybook(value: unknown): value is Playbook | ParametricPlaybook {
  if (typeof value !== 'object' || value === null) return false;
  return (
    ('plays' in value && Array.isArray(value.plays)) || ('make' in value && typeof value.make === 'function')
  );
}
