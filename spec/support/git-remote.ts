import { type Script, sh } from '../../lib/index.ts';

/**
 * Creates and enters a repository whose file `f` has `1` at the annotated tag `v1`, `2` on `main` and `same`, and `3` on `next`.
 * Its commits are the same every time. Defines `commit TEXT`.
 */
export function makeRemote(path: string): Script {
  return sh`for who in AUTHOR COMMITTER; do
  export GIT_$who'_NAME=t' GIT_$who'_EMAIL=t@example.org' GIT_$who'_DATE=2020-01-01T00:00Z'
done
commit() { echo "$1" >f; git add f; git commit -qm "$1"; }
git init -q --template= -b main ${path}; cd ${path}
commit 1; git tag -am v1 v1; commit 2; git branch same
git checkout -qb next; commit 3; git checkout -q main`;
}

/** The commit of `v1`. */
export const FIRST_COMMIT = 'f07771b4d1fbf9b2ed3dd7bdc9c6bf47c421d10b';
