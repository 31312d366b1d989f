import type { Change } from '../../../model/task.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { type Attributes, attributeChanges } from './attributes.ts';
import { type Existing, exists, parseEntry, STAT_FORMAT } from './entry.ts';
import { chmodWord, directoryMode } from './mode.ts';
import { findWithinMount } from './mounts.ts';

/** After `entryProbe`: prints each combination of type, mode and owner that occurs in the directory `$p`. */
export function treeProbe(): Script {
  const list = findWithinMount(sh`"$p"`, sh`! -path . -exec stat -c ${STAT_FORMAT.replace('%s', '0')} {} +`);
  return sh`if [ -d "$p" ]; then { ${list} || echo denied; } | sort -u; fi`;
}

/** Parses the rows of {@link treeProbe}. */
export function parseTree(rows: readonly string[], path: string): readonly Existing[] {
  return rows.map((row) => parseEntry(row, `all of ${path}`)).filter(exists);
}

/** The attributes that differ somewhere in a directory. Only files and directories get the mode. */
export function treeChanges(contents: readonly Existing[], want: Attributes): readonly Change[] {
  const all = contents.flatMap((entry) =>
    attributeChanges(entry, entry.kind === 'other' ? { ...want, mode: undefined } : want),
  );
  return (['owner', 'group', 'mode'] as const).flatMap((name) => {
    const found = new Set(all.filter(({ what }) => what === name).map(({ from }) => from));
    return found.size === 0
      ? []
      : [{ what: `${name} of contents`, from: [...found].join(', '), to: want[name] }];
  });
}

/** Sets the attributes of a directory and of all that is in it, except mounts. A needless chown would clear set-user-id bits. */
export function setTreeAttributes(target: Script, { owner, group, mode }: Attributes): Script {
  const word = directoryMode(mode);
  return lines(
    owner !== undefined && findWithinMount(target, sh`! -user ${owner} -exec chown -h ${owner} {} +`),
    group !== undefined && findWithinMount(target, sh`! -group ${group} -exec chown -h ${`:${group}`} {} +`),
    word !== undefined &&
      findWithinMount(target, sh`\( -type f -o -type d \) -exec chmod ${chmodWord(word)} {} +`),
  );
}
