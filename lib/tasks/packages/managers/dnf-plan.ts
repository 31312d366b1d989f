import { type Script, sh } from '../../../util/sh.ts';
import { ignoreHold } from './dnf-hold.ts';
import { stageDnf } from './dnf-repository.ts';
import type { Repository } from './repository.ts';
import { withVersion } from './rpm.ts';

/** Prints the table of what an installation would change, and changes nothing. */
export function dnfPlan(
  names: readonly string[],
  version: string | undefined,
  repositories: readonly Repository[],
): Script {
  const specs = version === undefined ? names : names.map((name) => withVersion(name, version));
  // Some systems skip a repository that does not answer.
  const required = repositories.map(({ name }) => `--setopt=${name}.skip_if_unavailable=False`);
  return sh`${stageDnf(repositories)}
dnf --setopt=reposdir="$stage" ${[...required, ignoreHold('dnf')]} --assumeno install ${specs} </dev/null >"$stage/plan" || :
cat "$stage/plan"
# Without a table there is an error, or nothing to do.
grep -qE '^(Transaction Summary|Nothing to do)' "$stage/plan"`;
}
