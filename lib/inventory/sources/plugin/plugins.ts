import { asPlayError } from '../../../util/errors.ts';
import { Draft } from '../../draft.ts';
import { draftOf } from '../../parts.ts';
import { readFolders } from '../../vars/vars-folders.ts';
import { type Part, refuse } from '../formats.ts';
import { readScriptGroups } from '../script-groups.ts';
import { additionsIn } from './additions.ts';
import { listWithAnsible } from './ansible-inventory.ts';
import { earlierText, earlierVars } from './earlier.ts';

interface Surroundings {
  /** Those of the sources, with `group_vars` and `host_vars`. */
  readonly folders: readonly string[];
  readonly playbookFolder: string | undefined;
  /** How long each plugin may take. */
  readonly seconds: number;
}

/** The same parts, in which each file of a plugin has become what the plugin adds. @throws PlayError `input` */
export async function runPlugins(parts: readonly Part[], around: Surroundings): Promise<readonly Part[]> {
  const done: Part[] = [];
  for (const part of parts) done.push(await afterRun(part, done, around));
  return done;
}

async function afterRun(part: Part, before: readonly Part[], around: Surroundings): Promise<Part> {
  const { file, plugin } = part;
  if (plugin === undefined) return part;
  const draft = before.every(({ isEmpty }) => isEmpty) ? new Draft() : draftOf(before);
  const folders = plugin.usesFolders ? (await readFolders(draft, around.folders, undefined)).inventory : [];
  const earlier = earlierVars(draft, folders);
  const run = { ...around, name: plugin.name, file, earlier: earlierText(draft, earlier) };
  const { data, warnings } = await listWithAnsible(run).catch((thrown: unknown) => {
    throw asPlayError(thrown, 'input', plugin.place);
  });
  const { list, varsOf } = additionsIn(data, earlier);
  const addTo = (into: Draft) => {
    into.warnings.push(...warnings);
    refuse(readScriptGroups(list, varsOf, { file }, into));
  };
  return { kind: 'script', file, isEmpty: false, addTo };
}
