import { lines, type Script, sh } from '../../../util/sh.ts';

/**
 * Defines `patient COMMAND…`, which repeats a command for two minutes while another program has a lock. apt-get can wait only
 * for the lock of dpkg, not for those of its lists and downloads, and apt-mark for none.
 */
export const definePatient = sh`patient() {
  errors=$(mktemp) waited=0
  while :; do
    result=0
    "$@" </dev/null 2>"$errors" || result=$?
    if [ "$result" = 0 ] || [ "$waited" -ge 120 ]; then break; fi
    grep -qE '^E: Could not get lock|^dpkg: error: .*locked by' "$errors" || break
    [ "$waited" != 0 ] || echo 'waiting for another program that uses the package manager' >&2
    waited=$((waited + 1))
    sleep 1
  done
  cat "$errors" >&2
  rm -f "$errors"
  return "$result"
}`;

/** Defines `interrupted`: whether dpkg has not finished its work. */
export const defineInterrupted = sh`interrupted() {
  for update in /var/lib/dpkg/updates/[0-9]*; do if [ -e "$update" ]; then return 0; fi; done
  [ -n "$(dpkg --audit 2>/dev/null)" ]
}`;

/** For a wanted version: it also replaces one that is held or newer. */
export const ANY_VERSION = ['--allow-change-held-packages', '--ignore-hold', '--allow-downgrades'];

/**
 * Defines `get`, which is apt-get without questions, and `get_held`, which installs {@link ANY_VERSION}. Finishes an
 * interrupted installation.
 * @param removed the only packages that they may remove: new lists can have conflicts that no simulation has seen
 */
export function prepareApt(removed: readonly string[]): Script {
  return lines(
    sh`export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 APT_LISTCHANGES_FRONTEND=none
${definePatient}
${defineInterrupted}
apt_get() { patient apt-get -q -y -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold "$@"; }
refuse_removals() {
  others=$(apt-get -s -q -y "$@" </dev/null 2>/dev/null | sed -nE 's/^(Remv|Purg) ([^ :]*).*/\2/p' | grep -vxF -e ${removed.map((name) => name.replace(/:.*/, '')).join('\n')}) || return 0
  printf "this would also remove %s: if that is right, add packages({ names, state: 'absent' }) before it\n" "$(echo $others)" >&2
  exit 1
}`,
    removed.length > 0
      ? sh`get() { refuse_removals "$@"; apt_get "$@"; }`
      : sh`get() { apt_get --no-remove "$@" || { refuse_removals "$@"; return "$result"; }; }`,
    sh`if interrupted; then patient dpkg --force-confdef --force-confold --configure -a || :; fi
# dpkg forgets the hold of a package that it replaces.
get_held() {
  held=$(apt-mark showhold) code=0
  get install ${ANY_VERSION} "$@" || code=$?
  if [ -n "$held" ]; then patient apt-mark hold $held >/dev/null; fi
  return "$code"
}`,
  );
}

/**
 * Sets `$reading` to options with which apt creates no cache files, as it otherwise does even in a simulation. An existing
 * cache of the lists is used, because it saves seconds.
 */
export const setReading = sh`reading='-o Dir::Cache::pkgcache='
[ -e /var/cache/apt/srcpkgcache.bin ] || reading="$reading -o Dir::Cache::srcpkgcache="`;

/** Refreshes the lists; needs {@link definePatient}. apt does not change the folder's time if the lists had no news. */
export const updateLists = sh`patient apt-get -q -y update
touch -c /var/lib/apt/lists`;

/**
 * A condition: apt knows these names. It reads an unknown one with `.` or `+` as a pattern, and one that ends with `-` as
 * a package to remove.
 */
export function areKnown(names: readonly string[]): Script {
  const unsafe = names.map((name) => name.replace(/:.*[^-]$/, '')).filter((name) => /[.+]|-$/.test(name));
  if (unsafe.length === 0) return sh`:`;
  return sh`(known=$(apt-cache \${reading-} pkgnames --all-names </dev/null)
for name in ${unsafe}; do
  printf '%s\n' "$known" | grep -xF -e "$name" >/dev/null || { echo "E: Unable to locate package $name" >&2; exit 100; }
done)`;
}

/**
 * Defines `choose VERSION NAME…`, which prints `NAME=VERSION` with the newest revision for each name. Compares like
 * `isVersion`.
 */
export const chooseVersion: Script = sh`choose() {
  version=$1
  shift
  for name do
    found=
    all=$(apt-cache \${reading-} madison "$name" | cut -d'|' -f2)
    for each in $all; do
      plain=\${each#*:}
      if [ "$each" = "$version" ] || [ "\${plain%%[-+]*}" = "$version" ]; then found=$each; break; fi
    done
    if [ -z "$found" ]; then
      printf 'no repository of this host has version %s of %s; they have: %s\n' "$version" "$name" "$(echo \${all:-none})" >&2
      return 1
    fi
    printf '%s\n' "$name=$found"
  done
}`;
