import { perRun } from './run-scope.ts';

const patches = perRun(() => ({ hasEnded: false, releases: new Set<() => void>() }));

/**
 * Returns a function that patches a global object until all runs that have called the function have ended.
 * @param install applies the patch, and returns the functions that remove it
 */
export function runPatch(install: () => readonly (() => unknown)[]): () => void {
  let users = 0;
  let removers: readonly (() => unknown)[] = [];
  const release = () => {
    if (--users === 0) for (const remove of removers) remove();
  };
  return () => {
    const { hasEnded, releases } = patches();
    if (hasEnded || releases.has(release)) return;
    releases.add(release);
    if (users++ === 0) removers = install();
  };
}

/** Releases the patches of the current run. */
export function releasePatches(): void {
  patches().hasEnded = true;
  for (const release of patches().releases) release();
}
