// A rollback does not corrupt a Git repository.
import { gitDirectoryOf } from '../references.ts';
import { pathRule } from './rule.ts';

/** A branch, tag or stash that was written after the run may need the objects that the run fetched. */
export const referencedObjectsStay = pathRule(({ current, history, kept }) => {
  const recorded = new Set(history.paths.map(({ path }) => path));
  const staying = new Set(kept.map(({ name }) => name));
  const refs = current.laterRefs.filter((ref) => staying.has(ref) || !recorded.has(ref));
  return ({ path, original }) => {
    const directory = original ? undefined : gitDirectoryOf(path);
    const ref = directory && refs.find((each) => each.startsWith(`${directory}/`));
    return ref && `${ref} was written after the run, and may need it`;
  };
});
