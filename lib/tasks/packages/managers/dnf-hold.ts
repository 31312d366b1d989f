import { lines, type Script, sh } from '../../../util/sh.ts';
import { globRegex } from '../../../util/text/glob.ts';

/**
 * Packages are held by the list of excluded packages in the manager's configuration. It needs no plugin, and every version
 * of dnf and yum follows it.
 */
export const CONFIG = { dnf: '/etc/dnf/dnf.conf', yum: '/etc/yum.conf' } as const;
const EXCLUDES = 'exclude\\(pkgs\\)\\{0,1\\}[[:space:]]*=';

/** Prints the excluded packages, one or more in a row that begins with `excluded|`. */
export function excludedProbe(manager: 'dnf' | 'yum'): Script {
  return sh`sed -n ${`:start
/^${EXCLUDES}/{
s/^[^=]*=//
:next
s/^/excluded|/p
n
/^[[:space:]]/b next
b start
}`} ${CONFIG[manager]} 2>/dev/null`;
}

/** The names that a row of {@link excludedProbe} excludes. */
export function excludedOf(row: string, names: readonly string[]): readonly string[] {
  const patterns = row
    .split(/[\s,]+/)
    .filter(Boolean)
    .map((glob) => globRegex(glob));
  return names.filter((name) => patterns.some((pattern) => pattern.test(name)));
}

/** Excludes packages, or stops to exclude them. Keeps the other excluded packages. */
export function setHold(manager: 'dnf' | 'yum', names: readonly string[], hold: boolean): Script {
  const config = CONFIG[manager];
  if (!hold)
    return sh`sed -i ${names.flatMap((name) => ['-e', `/^\\(exclude\\|[[:space:]]\\)/s/\\([=,[:space:]]\\)${quoted(name)}\\([,[:space:]]\\|$\\)/\\1\\2/`])} ${config}`;
  const added = names.join(' ');
  return lines(
    sh`if grep -q ${`^${EXCLUDES}`} ${config} 2>/dev/null; then
  sed -i ${`/^${EXCLUDES}/s/=[[:space:]]*/=${added} /`} ${config}
else
  grep -q '^\[main\]' ${config} 2>/dev/null || echo '[main]' >>${config}
  sed -i ${`/^\\[main\\]/a ${manager === 'dnf' ? 'excludepkgs' : 'exclude'}=${added}`} ${config}
fi`,
  );
}

/** An option that makes the manager ignore the list once. */
export function ignoreHold(manager: 'dnf' | 'yum'): string {
  return manager === 'dnf' ? '--setopt=disable_excludes=main' : '--disableexcludes=main';
}

function quoted(name: string): string {
  return name.replace(/[.*]/g, '\\$&');
}
