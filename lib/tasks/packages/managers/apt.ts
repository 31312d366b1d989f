import type { Change, Expectation } from '../../../model/task.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import {
  ANY_VERSION,
  areKnown,
  chooseVersion,
  defineInterrupted,
  definePatient,
  prepareApt,
  setReading,
  updateLists,
} from './apt-get.ts';
import { stageAptLists } from './apt-repository.ts';
import {
  changedHolds,
  changedNames,
  hasVersion,
  IMPOSSIBLE,
  type Manager,
  type PackageState,
  type Packages,
  removedNames,
  setNewline,
} from './manager.ts';

/** apt and dpkg. Always reads dpkg's own database. */
export const apt: Manager = {
  probe,
  split,
  parse,
  expects,
  apply,
  installFiles,
  simulate,
  removals,
  removesOnly,
};

function probe({ names, state, updateCache, purge, targetRelease }: Packages): Script {
  return lines(
    sh`found=$(dpkg-query -W -f '\${Package}|\${Architecture}|\${db:Status-Status}|\${db:Status-Eflag}|\${Version}|dpkg|\${db:Status-Want}|\${Multi-Arch}\n' ${names.map((name) => name.replace(/:.*/, ''))} dpkg 2>/dev/null)
printf '%s\n' "$found"`,
    state !== 'absent' &&
      sh`grep -sxF -A 2 ${names.flatMap((name) => ['-e', `Package: ${name.replace(/:.*/, '')}`])} /var/lib/apt/extended_states`,
    // Reads the provided names of all packages only if a wanted package is not installed itself.
    state !== 'absent' &&
      sh`missing= rows="
$found"
for name in ${names}; do
  row=\${rows#*"
\${name%%:*}|"}
  case \${row%%"
"*} in *"|installed|ok|"*) ;; *) missing=1 ;; esac
done
if [ -n "$missing" ]; then
  dpkg-query -W -f 'provides|\${db:Status-Status}|\${Provides}\n' | grep -F ${names.flatMap((name) => ['-e', name])} || :
fi`,
    purge &&
      sh`for name in ${names}; do
  dpkg-query -W -f '\${Conffiles}\n' "$name" 2>/dev/null | sed -nE "s, [0-9a-f]{32}.*,,; s,^ /,conffile|$name|/,p"
done`,
    state === 'latest' &&
      sh`apt-cache ${[...releaseOptions(targetRelease), 'policy', ...names]} 2>/dev/null </dev/null || echo 'policy|failed'`,
    state === 'latest' &&
      updateCache &&
      sh`if [ -z "$(find /var/lib/apt/lists -maxdepth 0 -mmin -60 2>/dev/null)" ]; then echo 'lists|stale'; fi`,
  );
}

function split(rows: readonly string[]): (names: readonly string[]) => readonly string[] {
  const found = rows.filter((row) => row.split('|')[5] === 'dpkg');
  const provides = rows.filter((row) => row.startsWith('provides|'));
  const marks = rows.flatMap((row, at) => (row.startsWith('Package: ') ? [rows.slice(at, at + 3)] : []));
  const nameOf = (row: string) => row.slice(0, row.indexOf('|'));
  return (names) => {
    const plain = new Set(names.map((name) => name.replace(/:.*/, '')));
    const own = found.filter((row) => plain.has(nameOf(row)) || nameOf(row) === 'dpkg');
    const isMissing = (name: string) => !own.find((row) => nameOf(row) === name)?.includes('|installed|ok|');
    return [
      ...own,
      ...marks
        .filter(([row = '']) => plain.has(row.slice('Package: '.length)))
        .flatMap((mark, at) => (at > 0 ? ['--', ...mark] : mark)),
      ...([...plain].some(isMissing)
        ? provides.filter((row) => names.some((name) => row.includes(name)))
        : []),
    ];
  };
}

function parse(rows: readonly string[], { names, purge }: Packages): PackageState {
  const configured = new Map<string, readonly string[]>();
  const filesOf = (name: string) =>
    rows.flatMap((row) => (row.startsWith(`conffile|${name}|`) ? row.slice(row.indexOf('/')) : []));
  const installed = new Map<string, string>();
  const broken = new Set<string>();
  const newer = new Map<string, string>();
  const held = new Set<string>();
  const native = rows.find((row) => row.startsWith('dpkg|'))?.split('|')[1];
  const wanted = (name: string, arch: string) =>
    names.filter((each) => [name, `${name}:${arch}`, arch === 'all' && `${name}:${native}`].includes(each));
  const marks = rows.join('\n');
  const automatic = new Set<string>();
  let block = '';
  let current = '';
  for (const row of rows) {
    const [name = '', arch = '', status = '', flag = '', version = '', end, selected, multi] = row.split('|');
    if (end === 'dpkg') {
      for (const each of wanted(name, arch)) {
        // A library for another architecture is another package.
        if (each === name && multi === 'same' && arch !== native) continue;
        if (
          marks.includes(
            `Package: ${name}\nArchitecture: ${arch === 'all' ? native : arch}\nAuto-Installed: 1`,
          )
        )
          automatic.add(each);
        if (status === 'installed' && flag === 'ok') installed.set(each, version);
        else if (!/^(not-installed|config-files)$/.test(status)) broken.add(each);
        if (status !== 'not-installed') configured.set(each, filesOf(each));
        if (selected === 'hold') held.add(each);
      }
      continue;
    }
    if (name === 'provides' && arch === 'installed') {
      for (const given of status.split(',').map((text) => text.trim().replace(/[\s:(].*$/, ''))) {
        for (const each of wanted(given, '')) if (!installed.has(each)) installed.set(each, '');
      }
      continue;
    }
    block = /^(\S+):$/.exec(row)?.[1] ?? block;
    current = /^ {2}Installed: (.*)$/.exec(row)?.[1] ?? current;
    const candidate = /^ {2}Candidate: (.*)$/.exec(row)?.[1];
    // apt leaves out the host's own architecture.
    if (candidate && candidate !== current && candidate !== '(none)')
      for (const each of wanted(block, 'all')) if (installed.get(each)) newer.set(each, candidate);
  }
  for (const name of installed.keys()) broken.delete(name);
  return {
    manager: 'apt',
    installed,
    broken,
    newer,
    held,
    stale: rows.includes('lists|stale'),
    automatic,
    ...(purge && { configured }),
    ...(rows.includes('policy|failed') && { lacksCandidates: true }),
  };
}

function expects({ names, state, version, hold, purge, markManual }: Packages): Expectation {
  if (state === 'absent')
    return {
      test: sh`printf '%s\n' "$answer" | while IFS='|' read -r name _ status _; do
  for each in ${names}; do
    [ "$name" != "$each" ] || [ "$status" = not-installed ] || ${purge ? sh`false` : sh`[ "$status" = config-files ]`} || exit 1
  done
done`,
    };
  return {
    test: lines(
      sh`${setNewline}
answer=$answer$nl
native=\${answer#*"\${nl}dpkg|"}; native=\${native%%"|"*}
for name in ${names}; do
  row=\${answer#*"$nl$name|all|"}
  [ "$row" != "$answer" ] || row=\${answer#*"$nl$name|$native|"}
  row=\${row%%"$nl"*} version=\${row#"installed|ok|"}
  [ "$version" != "$row" ] || exit 1
  version=\${version%%"|"*}`,
      version !== undefined && sh`${hasVersion(version)} || exit 1`,
      hold !== undefined && sh`case $row in *"|dpkg|"${hold ? 'hold' : 'install'}"|"*) ;; *) exit 1 ;; esac`,
      markManual !== false &&
        !hold &&
        sh`case $answer in *"Package: $name\${nl}Architecture: $native\${nl}Auto-Installed: 1"*) exit 1 ;; esac`,
      state === 'latest' &&
        sh`case $answer in *"$nl$name:$nl  Installed: $version$nl  Candidate: $version$nl"*) ;; *) exit 1 ;; esac`,
      sh`done
case $answer in *"\${nl}lists|stale"* | *"\${nl}policy|failed"*) exit 1 ;; esac`,
    ),
  };
}

function apply(want: Packages, changes: readonly Change[]): Script {
  const changed = changedNames(want, changes);
  const holds = changedHolds(want, changes);
  const marks = want.names.filter((name) => changes.some(({ what }) => what === `mark of ${name}`));
  const purged = want.names.filter((name) => changes.some(({ what }) => what === `configuration of ${name}`));
  return lines(
    changed.length > 0 ? lines(prepareApt(removedNames(changes)), change(want, changed)) : definePatient,
    // apt-get would also purge the packages that depend on these.
    purged.length > 0 &&
      sh`patient env DEBIAN_FRONTEND=noninteractive dpkg --purge --force-hold -- ${purged}`,
    holds.length > 0 && sh`patient apt-mark ${want.hold ? 'hold' : 'unhold'} ${holds} >/dev/null`,
    marks.length > 0 && sh`patient apt-mark manual ${marks} >/dev/null`,
  );
}

function releaseOptions(release: string | undefined): readonly string[] {
  return release === undefined ? [] : ['-o', `APT::Default-Release=${release}`];
}

function installFiles(files: Script): Script {
  return sh`${prepareApt([])}
get_held -- ${files}`;
}

function change(want: Packages, names: readonly string[]): Script {
  const get = request(want, names);
  if (want.state === 'absent') return get;
  if (want.updateCache) return lines(updateLists, sh`${get} || exit`);
  // The lists may be missing, too old to know a name, or refer to files that no longer exist.
  return sh`${get} || {
  echo 'trying again with fresh package lists' >&2
  ${updateLists}
  ${get} || exit
}`;
}

/** The call of `get` or `get_held`, which is the same for a change and for its simulation. */
function request(
  { state, version, recommends, insecure, targetRelease }: Packages,
  names: readonly string[],
): Script {
  // apt-get refuses to remove a held package without this option.
  if (state === 'absent') return sh`get remove --allow-change-held-packages -- ${names}`;
  const options = [
    ...(recommends === undefined ? [] : [`--${recommends ? '' : 'no-'}install-recommends`]),
    ...(insecure ? ['--allow-unauthenticated'] : []),
    ...releaseOptions(targetRelease),
  ];
  if (version === undefined) return sh`{ ${areKnown(names)} && get install ${options} -- ${names}; }`;
  return sh`{ ${chooseVersion}
${areKnown(names)} && chosen=$(choose ${version} ${names}) && get_held ${options} -- $chosen; }`;
}

/** Like the change, it tries again with fresh lists, but downloads them to a temporary folder. */
function simulate(want: Packages, changes: readonly Change[]): Script {
  return lines(
    setReading,
    sh`get() { apt-get -s -q -y $reading "$@" </dev/null; }
get_held() { get install ${ANY_VERSION} "$@"; }
plan() { ${request(want, changedNames(want, changes))}; }`,
    !changes.some(({ what }) => what === 'package lists') && sh`if plan 2>/dev/null; then exit; fi`,
    // The change repairs that first.
    sh`${defineInterrupted}
if interrupted; then exit; fi`,
    want.state !== 'absent' &&
      lines(sh`set -e`, stageAptLists([]), sh`apt-get -q update </dev/null >/dev/null 2>&1`),
    sh`plan || exit ${IMPOSSIBLE}`,
  );
}

function removals(output: string): ReadonlyMap<string, string> {
  return new Map(
    [...output.matchAll(/^(?:Remv|Purg) (\S+) \[([^\]]*)\]/gm)].map(([, name = '', version = '']) => [
      name,
      version,
    ]),
  );
}

function removesOnly(names: readonly string[]): Expectation {
  return {
    test: sh`printf '%s\n' "$answer" | while read -r action name _; do
  case $action in Remv | Purg) case ${` ${names.join(' ')} `} in *" $name "*) ;; *) exit 1 ;; esac ;; esac
done`,
  };
}
