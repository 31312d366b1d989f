import { join } from 'node:path';
import { loadYamlPlaceholder } from '../extras/ansible/index.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import { defaultCacheDir } from '../run/options.ts';
import type { AnsibleCommand } from '../util/ansible-program.ts';
import { inputError } from '../util/errors.ts';
import { packageRoot } from '../util/package.ts';
import { playbookEvaluation } from '../util/playbook-evaluation.ts';
import { ownFiles, playbookFiles, sourceWarnings } from '../validation/mistakes/odd-texts.ts';
import { findPlaybook, isAnsiblePlaybook, isCollectionPlaybook, shippedPlaybook } from './find-playbook.ts';
import { importCode } from './import-code.ts';
import { withTypes } from './load-code.ts';
import { loader, type ShippedModules } from './loader.ts';
import { misspeltVars } from './misspelt-vars.ts';
import { textMistakes } from './source/text-mistakes.ts';

/** A playbook, and the user's files that it was loaded from. */
export interface LoadedPlaybook {
  readonly path: string;
  readonly playbook: Playbook | ParametricPlaybook;
  readonly files: readonly string[];
}

/**
 * Loads a playbook; caches the compiled code in `cacheDir`.
 * @throws PlayError `input` with the place of an error that the playbook throws
 */
export async function loadPlaybook(
  path: string,
  cacheDir: string,
  shipped: ShippedModules,
): Promise<LoadedPlaybook> {
  if (isAnsiblePlaybook(path))
    return { path, playbook: await wholeYamlPlaybook(path, { args: [] }), files: [] };
  const modules = [await shipped.modules()];
  const { exported, files } = await playbookEvaluation.load(() =>
    importCode(path, 'playbook', cacheDir, modules),
  );
  if (!isPlaybook(exported)) {
    throw inputError('the playbook has no plays', {
      where: { file: path },
      next: 'end it with: export default definePlaybook({ plays: [ … ] })',
    });
  }
  if (!path.startsWith(join(packageRoot, 'playbooks', '/'))) {
    for (const file of files) ownFiles.add(file);
    playbookFiles.set(exported, files);
    sourceWarnings.set(exported, textMistakes(files));
  }
  return { path, playbook: exported, files };
}

/** The playbook that a request names, with checked types. @throws PlayError `input` */
export async function openPlaybook(given: string): Promise<LoadedPlaybook> {
  const path = findPlaybook(given);
  if (shippedPlaybook(given) !== undefined) loader().notice(`using the shipped playbook ${path}`);
  const cacheDir = defaultCacheDir();
  if (isAnsiblePlaybook(path)) return loadPlaybook(path, cacheDir, loader());
  return withTypes(path, cacheDir, loadPlaybook(path, cacheDir, loader()), (loaded) =>
    misspeltVars(loaded.playbook, loaded.files),
  );
}

function isPlaybook(value: unknown): value is Playbook | ParametricPlaybook {
  if (typeof value !== 'object' || value === null) return false;
  return (
    ('plays' in value && Array.isArray(value.plays)) || ('make' in value && typeof value.make === 'function')
  );
}

/** A playbook that consists of one `ansible-playbook` command. @throws PlayError `input` */
export async function wholeYamlPlaybook(given: string, command: AnsibleCommand): Promise<Playbook> {
  const placeholderOf = await loadYamlPlaceholder();
  return { plays: [placeholderOf(isCollectionPlaybook(given) ? given : findPlaybook(given), command)] };
}
