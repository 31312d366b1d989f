/**
 * Whether `--tags` and `--skip-tags` select a task, as in Ansible. A task has its own tags and those of its role and play.
 * `always` runs unless it is skipped by name; `never` runs only if one of its tags is requested. `all`, `tagged` and
 * `untagged` can be requested and skipped.
 */
export function areTagsSelected(
  own: readonly string[],
  only: readonly string[] = [],
  skip: readonly string[] = [],
): boolean {
  const tags = new Set(own.length === 0 ? ['untagged'] : own);
  return isRequested(tags, only.length === 0 ? ['all'] : only) && !isSkipped(tags, skip);
}

function isRequested(tags: ReadonlySet<string>, only: readonly string[]): boolean {
  if (tags.has('always') || only.some((tag) => tags.has(tag))) return true;
  if (tags.has('never')) return false;
  return only.includes('all') || (only.includes('tagged') && !tags.has('untagged'));
}

function isSkipped(tags: ReadonlySet<string>, skip: readonly string[]): boolean {
  if (skip.includes('all')) return !tags.has('always') || skip.includes('always');
  return skip.some((tag) => tags.has(tag)) || (skip.includes('tagged') && !tags.has('untagged'));
}
