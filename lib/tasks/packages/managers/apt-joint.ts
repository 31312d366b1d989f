// One transaction of apt for adjacent tasks that only install.

import type { Change, JointApply } from '../../../model/task.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { areKnown, defineInterrupted, prepareApt, updateLists } from './apt-get.ts';
import type { Packages } from './manager.ts';

interface Item extends Pick<Packages, 'recommends' | 'updateCache'> {
  readonly added: readonly string[];
  /** Installed packages that become manual. */
  readonly marked: readonly string[];
}

/** Undefined for a task that does more than to install, or that a later task's dependencies could undo. */
export function aptJoint(want: Packages, changes: readonly Change[]): JointApply | undefined {
  const { names, state, version, hold, targetRelease, insecure, markManual, recommends, updateCache } = want;
  if (state !== 'present' || (version ?? hold ?? targetRelease) !== undefined) return undefined;
  if (insecure || markManual === false || changes.some(({ from }) => from === 'half installed'))
    return undefined;
  const changed = new Set(changes.map(({ what }) => what));
  const [added = [], marked = []] = ['package', 'mark of'].map((what) =>
    names.filter((name) => changed.has(`${what} ${name}`)),
  );
  const item: Item = { added, marked, recommends, updateCache };
  return { item, transaction: `${recommends} ${Boolean(updateCache)}`, minimum: 3, script };
}

/**
 * Prints a line with the packages that each `item` would install in its turn. It fails unless these are the packages of the
 * simulation, which they need not be if a dependency has alternatives. The other rows come from dpkg-query and apt-cache.
 */
export const DIVIDE = String.raw`
function refuse() { isRefused = 1; exit 1 }
function take(p,  n, i, w) {
  if (!(p in planned)) refuse()
  has[p] = taken[p] = 1; part = part " " p
  n = split(provides[p], w, " "); for (i = 1; i <= n; i++) provided[w[i]] = 1
}
function follow(p,  g, id, n, i, c, met, isOpen) {
  for (g = 1; g <= groups[p]; g++) {
    id = p " " g; n = split(choices[id], c, " "); met = ""; isOpen = 0
    if (n == 0 || (id in weak) && (!recommends || (p in upgraded))) continue
    for (i = n; i >= 1; i--) if (c[i] in has) met = c[i]; else if (c[i] in planned) isOpen = 1
    if (met == "") { if (first[id] > 1) refuse(); met = c[1] }
    else if (isOpen && (id in versioned)) refuse()
    else if (!(met in planned) || (met in taken)) continue
    take(met); follow(met)
  }
}
$1 == "item" { items[count++] = $0; next }
$1 == "Inst" { planned[$2] = 1; if ($3 ~ /^\[/) upgraded[$2] = 1; next }
$1 == "Package:" { p = $2; next }
$1 == "Provides:" || $1 == "installed" {
  gsub(/\([^)]*\)|,/, " ")
  if ($1 == "installed") { has[$2] = 1; for (i = 3; i <= NF; i++) provided[$i] = 1 } else provides[p] = $0
  next
}
/^[^ ]+$/ { p = $1; isOr = 0; next }
/^ [ |](PreDepends|Depends|Recommends): / {
  if (!isOr) groups[p]++
  id = p " " groups[p]; isOr = /^ \|/; isFirst = !first[id]
  if ($1 ~ /Recommends/) weak[id] = 1
  if (NF > 2) versioned[id] = 1
  if ($2 !~ /^</) { choices[id] = choices[id] " " $2; if (isFirst) first[id] = 1; isFirst = 0 }
  next
}
/^    [^ ]+$/ { sub(/:.*/, ""); choices[id] = choices[id] " " $1; if (isFirst) first[id]++ }
END {
  if (isRefused) exit 1
  for (k = 0; k < count; k++) {
    n = split(items[k], names, " "); part = ""; isMark = 0; split("", own)
    for (j = 2; j <= n; j++) {
      p = names[j]
      if (p == "--") isMark = 1
      else if (p in has) { if (!isMark && (p in upgraded)) refuse(); part = part " " p }
      else if (isMark || (p in provided)) refuse()
      else own[j] = p
    }
    for (j = 2; j <= n; j++) if (j in own) take(own[j])
    for (j = 2; j <= n; j++) if (j in own) follow(own[j])
    print substr(part, 2)
  }
  for (p in planned) if (!(p in taken) && !(p in upgraded)) exit 1
}`;

const ONLY_NEEDS = ['suggests', 'conflicts', 'breaks', 'replaces', 'enhances'].map((kind) => `--no-${kind}`);

/** Until the transaction begins, every failure leaves the tasks to their own scripts. */
function script(given: readonly unknown[], around: Parameters<JointApply['script']>[1]): Script {
  const items = given as readonly Item[];
  const { recommends, updateCache } = items[0] ?? {};
  const [added, marked] = [items.flatMap((item) => item.added), items.flatMap((item) => item.marked)];
  const rows = items.map((item) => ['item', ...item.added, '--', ...item.marked].join(' '));
  const install = lines(
    sh`begin_transaction`,
    marked.length > 0 && sh`patient apt-mark manual ${marked} >"$log" 2>&1 || fail_item 0 <"$log"`,
    sh`if add ${added} >"$log" 2>&1; then show_output <"$log"; else ${recover(items)}; fi`,
  );
  return lines(
    defineInterrupted,
    sh`if interrupted; then exit; fi`,
    prepareApt([]),
    updateCache && added.length > 0 && updateLists,
    areKnown(added),
    recommends === undefined
      ? sh`recommends=true; eval "$(apt-config shell recommends APT::Install-Recommends/b)"`
      : sh`recommends=${String(recommends)}`,
    sh`add() { apt_get --no-remove -o APT::Install-Recommends="$recommends" install "$@"; }
plan=$(add -s ${added})
new=$(printf '%s\n' "$plan" | sed -n 's/^Inst \([^ ]*\).*/\1/p')
needs= records=
# shellcheck disable=SC2086
if [ -n "$new" ]; then
  needs=$(apt-cache -o APT::Cache::ShowVersion=true depends ${ONLY_NEEDS} $new)
  records=$(apt-cache show --no-all-versions $new)
fi
parts=$({
  dpkg-query -W -f '\${db:Status-Status} \${Package} \${Provides}\n' | grep '^installed '
  printf '%s\n' "$plan" "$records" | grep -E '^(Inst|Package:|Provides:) ' || :
  printf '%s\n' ${rows.join('\n')} "$needs"
} | awk -v recommends="$([ "$recommends" = true ] && echo 1)" ${DIVIDE})
add --download-only ${added}
log=$(mktemp); trap 'rm -f "$log"' EXIT`,
    around([...items.keys()], install),
  );
}

/**
 * After a failure, finishes the items in order, and fails at the first that stays incomplete. dpkg may have stopped before the
 * packages of earlier items, and may have installed those of later ones.
 */
function recover(items: readonly Item[]): Script {
  return sh`at=0
is_complete() { ! dpkg-query -W -f '\${db:Status-Status}\n' "$@" 2>&1 | grep -qvx installed; }
# shellcheck disable=SC2086
for names in ${items.map(({ added }) => added.join(' '))}; do
  part=$(printf '%s\n' "$parts" | sed -n "$((at + 1))p")
  is_complete $part || patient dpkg --force-confdef --force-confold --configure $part >/dev/null 2>&1 || :
  is_complete $part || add $names >/dev/null 2>&1 || :
  is_complete $part || break
  at=$((at + 1))
done
if [ "$at" -lt ${items.length} ] || { at=0; ! add >>"$log" 2>&1; }; then
  later=$(printf '%s\n' "$parts" | sed "1,$((at + 1))d" | xargs -r dpkg-query -W -f '\${Package} (\${db:Status-Status})\n' 2>/dev/null |
    grep -vF -e '(not-installed)' -e '(config-files)' | paste -sd ' ')
  [ -z "$later" ] || echo "the same transaction had packages of later tasks: $later" >>"$log"
  fail_item "$at" <"$log"
fi`;
}
