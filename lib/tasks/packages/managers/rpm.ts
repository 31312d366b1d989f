import type { Change, Expectation } from '../../../model/task.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { CONFIG, excludedOf, excludedProbe, ignoreHold, setHold } from './dnf-hold.ts';
import {
  collectionProbe,
  installedCollections,
  isCollection,
  isDnfName,
  isProvided,
  removable,
  resetStreams,
} from './dnf-names.ts';
import { dnfRemovals, dnfRemovesOnly } from './dnf-table.ts';
import {
  changedHolds,
  changedNames,
  hasVersion,
  IMPOSSIBLE,
  isVersion,
  type Manager,
  type PackageState,
  type Packages,
  setNewline,
} from './manager.ts';

/** dnf, or yum on hosts without dnf. Reads rpm's own database. */
export function rpm(manager: 'dnf' | 'yum'): Manager {
  return {
    probe: (want) => probe(manager, want),
    parse: (rows, want) => parse(manager, rows, want),
    apply: (want, changes, state) => apply(manager, want, changes, state),
    simulate: (want, changes, { broken }) => (broken.size > 0 ? sh`:` : simulate(manager, want, changes)),
    split,
    expects,
    removals: dnfRemovals,
    removesOnly: dnfRemovesOnly,
    installFiles: (files) => sh`${manager} -y ${ignoreHold(manager)} install ${files} </dev/null`,
  };
}

/** As in `2:1.4-1.el9`. The epoch is left out if the package has none. */
const VERSION = '%|EPOCH?{%{EPOCH}:}:{}|%{VERSION}-%{RELEASE}';
const ARCH = /\.(?:x86_64|aarch64|ppc64le|s390x|i686|noarch)$/;

/** A later option overrides an earlier one. */
function repositories({ disableRepositories = [], enableRepositories = [] }: Packages): readonly string[] {
  return [
    ...disableRepositories.map((id) => `--disablerepo=${id}`),
    ...enableRepositories.map((id) => `--enablerepo=${id}`),
  ];
}

function probe(manager: 'dnf' | 'yum', want: Packages): Script {
  const { state, updateCache } = want;
  const options = [...repositories(want), ...(updateCache ? ['--setopt=metadata_expire=3600'] : [])];
  const plain = want.names.filter((name) => !isDnfName(name));
  // rpm needs a name.
  const names = plain.length > 0 ? plain : ['rpm'];
  const provided = want.names.filter(isProvided);
  return lines(
    manager === 'dnf' && collectionProbe(want.names.filter(isCollection), options),
    provided.length > 0 &&
      sh`for name in ${provided}; do
  rpm -q --whatprovides --qf "provider|%{NAME}|%{ARCH}|"${VERSION}"|$name\n" "$name" 2>/dev/null || :
done`,
    sh`if ! rows=$(rpm -q --qf ${`rpm|%{NAME}|%{ARCH}|${VERSION}\\n`} ${names} 2>/dev/null); then`,
    state === 'absent'
      ? sh`:`
      : sh`  for name in ${names}; do
    if rpm -q --whatprovides "$name" >/dev/null 2>&1; then printf 'provided|%s\n' "$name"; fi
  done`,
    sh`fi
printf '%s\n' "$rows"
for name in ${names.map((name) => name.replace(ARCH, ''))}; do
  case $rows in *"rpm|$name|"*"rpm|$name|"*)
    if rpm -q --provides "$name" | grep -qE '^(installonlypkg|multiversion)\(' ||
      grep -s '^installonlypkgs' ${CONFIG[manager]} | grep -qwF -e "$name"; then echo "several|$name"; fi ;;
  esac
done`,
    state === 'present' && excludedProbe(manager),
    state === 'latest' &&
      sh`updates=$(${manager} -q ${options} check-update </dev/null)
code=$?
printf '%s\n' "$updates" | sed 's/^/update|/'
if [ "$code" != 0 ] && [ "$code" != 100 ]; then echo ${`failed|${manager} check-update`}; fi`,
  );
}

function split(rows: readonly string[]): (names: readonly string[]) => readonly string[] {
  const byStart = Map.groupBy(rows, (row) => /^rpm\|[^|]*|^excluded/.exec(row)?.[0] ?? row);
  const all = (start: string) => byStart.get(start) ?? [];
  return (names) => {
    const plain = names.map((name) => name.replace(ARCH, ''));
    const missing = names.map((name) => all(`package ${name} is not installed`));
    const found = plain.map((name) => all(`rpm|${name}`));
    const isComplete = missing.flat().length === 0 && found.every((each) => each.length > 0);
    return [
      ...(isComplete ? [] : names.flatMap((name) => all(`provided|${name}`))),
      ...found.flatMap((each, at) => [...each, ...(missing[at] ?? [])]),
      ...plain.flatMap((name) => all(`several|${name}`)),
      ...all('excluded'),
    ];
  };
}

/** The probe for `latest` lists the updates of all packages, and a hold can be a pattern. */
function expects({ names, state, version, hold }: Packages): Expectation | undefined {
  if (state === 'latest' || hold !== undefined || names.some((name) => ARCH.test(name))) return undefined;
  return {
    test: lines(
      sh`${setNewline}
for name in ${names}; do
  rest=\${answer#*"\${nl}rpm|$name|"}`,
      state === 'absent'
        ? sh`[ "$rest" = "$answer" ] || exit 1`
        : sh`[ "$rest" != "$answer" ] && [ "\${rest#*"\${nl}rpm|$name|"}" = "$rest" ] || exit 1`,
      version !== undefined &&
        sh`version=\${rest%%"$nl"*}; version=\${version#*"|"}; ${hasVersion(version)} || exit 1`,
      sh`done`,
    ),
  };
}

function parse(
  manager: 'dnf' | 'yum',
  rows: readonly string[],
  { names, state, version: goal = '' }: Packages,
): PackageState {
  const installed = new Map(installedCollections(rows, names, state === 'absent'));
  const broken = new Set<string>();
  const held = new Set<string>();
  const providers = new Set<string>();
  const wanted = (name: string, arch: string) =>
    names.filter((each) => each === name || each === `${name}.${arch}` || providers.has(`${each} ${name}`));
  const seen = new Map<string, string>();
  for (const row of rows) {
    const [kind, name = '', arch = '', version = '', provided = ''] = row.split('|');
    if (kind === 'failed') throw new Error(`${name} failed: the newest versions are unknown`);
    if (kind === 'excluded') for (const each of excludedOf(name, names)) held.add(each);
    if (kind === 'provided' && names.includes(name) && !installed.has(name)) installed.set(name, '');
    if (kind === 'provider') {
      installed.set(provided, version);
      providers.add(`${provided} ${name}`);
    }
    if (kind !== 'rpm') continue;
    for (const each of wanted(name, arch)) {
      if (goal === '' || !isVersion(installed.get(each) ?? '', goal)) installed.set(each, version);
      // An interrupted upgrade leaves the old version. Only of install-only packages, such as kernels, several versions are wanted.
      const other = seen.get(`${each} ${arch}`);
      if (
        other !== undefined &&
        other !== version &&
        !/^kernel\b/.test(name) &&
        !rows.includes(`several|${name}`)
      )
        broken.add(each);
      seen.set(`${each} ${arch}`, version);
    }
  }
  for (const name of broken) installed.delete(name);
  return { manager, installed, broken, newer: newerOf(rows, wanted), held, stale: false };
}

/**
 * Parses the table of `check-update`. dnf 5 writes a heading above it. A list of the packages that would be replaced
 * follows. yum writes long names in a line of their own.
 */
function newerOf(
  rows: readonly string[],
  wanted: (name: string, arch: string) => readonly string[],
): ReadonlyMap<string, string> {
  const table = rows.flatMap((row) => (row.startsWith('update|') ? [row.slice(7)] : []));
  const end = table.findIndex((row) => /^Obsoleting packages/i.test(row));
  const text = table.slice(0, end === -1 ? undefined : end).join('\n');
  return new Map(
    [...text.matchAll(/^(\S+)\.(\w+)\s+(\S+)[ \t]+\S+[ \t]*$/gm)].flatMap(
      ([, name = '', arch = '', version = '']) => wanted(name, arch).map((each) => [each, version] as const),
    ),
  );
}

function apply(
  manager: 'dnf' | 'yum',
  want: Packages,
  changes: readonly Change[],
  { broken }: PackageState,
): Script {
  const names = changedNames(want, changes);
  const holds = changedHolds(want, changes);
  const unfinished = names.filter((name) => broken.has(name));
  const removed = want.state === 'absent' ? removable(names, changes) : [];
  return lines(
    unfinished.length > 0 && finishUpgrade(unfinished),
    removed.length > 0 && sh`${manager} -y ${removal(manager, want, removed)} </dev/null`,
    want.state === 'absent'
      ? resetStreams(names, repositories(want))
      : names.length > 0 && install(manager, want, names, changes),
    holds.length > 0 && setHold(manager, holds, want.hold === true),
  );
}

/** Removes what an interrupted upgrade left: all versions but the one that was installed last. */
function finishUpgrade(names: readonly string[]): Script {
  return sh`for name in ${names}; do
  rpm -q --qf '%{INSTALLTIME} %{NAME}-%{VERSION}-%{RELEASE}.%{ARCH}\n' "$name" | sort -n | sed '$d' | while read -r _ old; do
    rpm -e "$old" </dev/null
  done
done`;
}

/** Keeps the packages that these needed, like apt. dnf does not find held packages. */
function removal(manager: 'dnf' | 'yum', want: Packages, names: readonly string[]): readonly string[] {
  // The repositories define groups and streams.
  const options = names.some(isCollection) ? repositories(want) : [];
  return [...options, ignoreHold(manager), '--setopt=clean_requirements_on_remove=False', 'remove', ...names];
}

/** Without a table there is an error, or nothing to do. */
function simulate(manager: 'dnf' | 'yum', want: Packages, changes: readonly Change[]): Script {
  const names = removable(changedNames(want, changes), changes);
  if (names.length === 0) return sh`:`;
  const calls =
    want.state === 'absent' ? [removal(manager, want, names)] : installation(manager, want, names, changes);
  return lines(
    sh`plan() {
  table=$(${manager} --assumeno "$@" </dev/null)
  case $table in *'Transaction Summary'* | *'Nothing to do'*) printf '%s\n' "$table" ;; *) return 1 ;; esac
}`,
    ...calls.map(
      (args) =>
        sh`plan ${args} 2>/dev/null || plan ${manager === 'dnf' ? '--refresh' : '--setopt=metadata_expire=0'} ${args} || exit ${IMPOSSIBLE}`,
    ),
  );
}

/** The arguments of each call that installs or upgrades. */
function installation(
  manager: 'dnf' | 'yum',
  want: Packages,
  names: readonly string[],
  changes: readonly Change[],
): readonly (readonly string[])[] {
  const { version, hold, recommends, insecure, removeConflicts } = want;
  const run = [
    ...repositories(want),
    ...(insecure ? ['--nogpgcheck'] : []),
    // Old versions of yum don't support weak dependencies.
    ...(recommends === undefined || manager === 'yum'
      ? []
      : [`--setopt=install_weak_deps=${recommends ? 'True' : 'False'}`]),
    ...(version === undefined && hold === undefined ? [] : [ignoreHold(manager)]),
  ];
  // dnf 5 takes this option only after the command.
  const erase = removeConflicts ? ['--allowerasing'] : [];
  // `install` leaves an installed package as it is, unless it names a version. Then it also downgrades.
  const old = want.state === 'latest' ? names.filter((name) => isNewer(name, changes)) : [];
  const missing = names
    .filter((name) => !old.includes(name))
    .map((name) => (version === undefined ? name : withVersion(name, version)));
  return [
    ...(missing.length > 0 ? [[...run, 'install', ...erase, ...missing]] : []),
    ...(old.length > 0 ? [[...run, 'upgrade', ...erase, ...old]] : []),
  ];
}

function install(
  manager: 'dnf' | 'yum',
  want: Packages,
  names: readonly string[],
  changes: readonly Change[],
): Script {
  const { version, updateCache } = want;
  const calls = installation(manager, want, names, changes);
  const get = lines(...calls.map((args) => sh`${manager} -y ${args} </dev/null`));
  const expire = sh`${manager} ${['-q', ...repositories(want)]} clean expire-cache </dev/null`;
  if (updateCache) return lines(expire, get);
  if (calls.some((args) => args.includes('upgrade'))) return get;
  // The lists may be too old to know a name, or refer to files that no longer exist.
  return sh`${get} || {
  echo 'trying again with fresh package lists' >&2
  ${expire}
  ${get}${version === undefined || manager === 'yum' ? sh`` : sh` || { ${listVersions(names)}; exit 1; }`}
}`;
}

/** Says in the error which versions there are. */
function listVersions(names: readonly string[]): Script {
  return sh`for name in ${names}; do
    printf 'versions of %s in the repositories: %s\n' "$name" "$(dnf -q repoquery --qf '%{evr} ' "$name" </dev/null | tr -d '\n')" >&2
  done`;
}

function isNewer(name: string, changes: readonly Change[]): boolean {
  return changes.some(({ what, to }) => what === `package ${name}` && to !== 'present');
}

/** The name of a package with its version, as in `curl-8.5` or, with an architecture, `curl-8.5-*.x86_64`. */
export function withVersion(name: string, version: string): string {
  const arch = ARCH.exec(name)?.[0];
  if (arch === undefined) return `${name}-${version}`;
  return `${name.replace(ARCH, '')}-${version}${version.includes('-') ? '' : '-*'}${arch}`;
}
