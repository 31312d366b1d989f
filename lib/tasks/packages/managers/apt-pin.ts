import { type Script, sh } from '../../../util/sh.ts';
import type { Repository } from './repository.ts';

/** Above every release of the distribution, and too low for a downgrade. */
const PREFERRED = 995;
/** Below every release of the distribution: only for packages that no other repository has. */
const LAST = 100;
const NO_RULE = '# This repository has the usual priority.\n';

type Pinned = Pick<Repository, 'name' | 'url' | 'suite' | 'packages' | 'series'>;

/** What decides which preferences are right on a host. */
export interface PinState {
  /** The present pin, if it names a release. */
  readonly release?: string | undefined;
  /** Whether a rule for all packages of the server also hits a repository that has no preferences of its own. */
  readonly isShared: boolean;
}

/** The path of a repository's preferences. */
export function preferencesPath(name: string): string {
  return `/etc/apt/preferences.d/${name}`;
}

/**
 * Prints the preferences. apt can't pin a URL, so they name the fields of the repository's Release file, if no other
 * repository has the same. Otherwise they name its server, and only the given packages if that has other repositories.
 * `$source` is the path of the repository's source, whose lists must have been downloaded.
 */
export function writePreferences(want: Pinned): Script {
  if (!hasPriority(want)) return sh`printf %s ${NO_RULE}`;
  return sh`{
rows=$(apt-get indextargets --format '$(SOURCESENTRY)|o=$(ORIGIN)|l=$(LABEL)|n=$(CODENAME)|a=$(SUITE)|c=$(COMPONENT)|' 'Created-By: Packages' </dev/null)
others=$(printf '%s\n' "$rows" | grep -vF -e "$source:") || :
pin=
for column in 2 3 4 5 6; do
  field=$(printf '%s\n' "$rows" | grep -F -e "$source:" | cut -d'|' -f"$column" | sort -u)
  # A suite such as stable changes its name. A component alone says too little.
  case $field in ?= | '' | *[!A-Za-z0-9=._:/\ +~-]*) continue ;; ${`a=${want.suite ?? ''}`}) ;; a=*) continue ;; c=*) [ -n "$pin" ] || continue ;; esac
  pin=\${pin:+$pin,}$field
  others=$(printf '%s\n' "$others" | grep -iF -e "|$field|") || :
done
if [ -n "$pin" ] && [ -z "$others" ]; then printf ${bothRules(want, 'release %s')} ${want.series === undefined ? sh`"$pin" "$pin"` : sh`"$pin"`}
elif ${isShared(want)}; then printf %s ${namedRule(want, serverOf(want))}
else printf %s ${bothRules(want, serverOf(want))}; fi
}`;
}

/** Prints the rows for {@link parsePin}. */
export function pinProbe(want: Pinned): Script {
  const path = preferencesPath(want.name);
  return sh`pin=
if [ -r ${path} ]; then while read -r key value; do if [ "$key" = Pin: ]; then pin=$value; fi; done <${path}; fi
case $pin in release*) printf '%s\n' "$pin" ;; origin*) if ${isShared(want)}; then echo shared; fi ;; esac`;
}

/** Reads the output of {@link pinProbe}. */
export function parsePin(rows: readonly string[]): PinState {
  return { release: rows.find((row) => row.startsWith('release ')), isShared: rows.includes('shared') };
}

/** The preferences that may stay: those of {@link writePreferences}, and any rule for a server that hits nothing else. */
export function rightPreferences(want: Pinned, { release, isShared: shared }: PinState): readonly string[] {
  const server = serverOf(want);
  if (!hasPriority(want)) return shared ? [NO_RULE] : [NO_RULE, rule('*', server, 500)];
  if (release) return [bothRules(want, release)];
  return [namedRule(want, server), ...(shared ? [] : [bothRules(want, server)])];
}

function isShared({ name, url }: Pinned): Script {
  const pattern = `^[^#]*(//|@)${new URL(url).hostname.replace(/[.[]/g, '\\$&')}([:/ ]|$)`;
  return sh`(set --
for f in /etc/apt/sources.list.d/*.sources; do
  n=\${f##*/}; n=\${n%.sources}
  [ "$n" = ${name} ] || [ -e "/etc/apt/preferences.d/$n" ] || set -- "$@" "$f"
done
grep -qsE ${pattern} "$@" /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/mirrors/*)`;
}

function hasPriority({ packages = ['*'] }: Pinned): boolean {
  return !packages.includes('*');
}

function serverOf({ url }: Pinned): string {
  return `origin "${new URL(url).hostname}"`;
}

/** A rule for named packages has priority over the one for all packages. */
function bothRules(want: Pinned, pin: string): string {
  return `${namedRule(want, pin)}\n${rule('*', pin, LAST)}`;
}

/** A rule has only one pin, so that of a series holds for all repositories. */
function namedRule({ packages = [], series }: Pinned, pin: string): string {
  const versions = series && `version /^([0-9]+:)?${series.replaceAll('.', '[.]')}[.+-]/`;
  return rule(packages.join(' '), versions ?? pin, PREFERRED);
}

function rule(names: string, pin: string, priority: number): string {
  return `Package: ${names}\nPin: ${pin}\nPin-Priority: ${priority}\n`;
}
