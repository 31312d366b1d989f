import { pendingStates } from '../../model/resources/predicted.ts';
import type { Pending } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { pathStates } from '../support/path-resource.ts';
import { type ScopedUnit, scopeSuffix } from './user-manager.ts';

/** A unit's full name, with `.service` as the default suffix. */
export function unitName(name: string): string {
  return /\.(service|socket|target|timer|mount|automount|swap|path|slice|scope|device)$/.test(name)
    ? name
    : `${name}.service`;
}

/** Whether it is a template without an instance, as in `getty@.service`. */
export function isTemplate(name: string): boolean {
  return /@\.[a-z]+$/.test(unitName(name));
}

/** A unit's name without `.service`, as in resources. */
export function shortName(name: string): string {
  return name.replace(/\.service$/, '');
}

/** The name of a unit in titles and resources. */
export function unitId(unit: ScopedUnit): string {
  return shortName(unit.name) + scopeSuffix(unit);
}

/** The folders for unit files that are not from packages, the highest priority first. */
const LOCAL_FOLDERS = ['/etc/systemd/system', '/run/systemd/system', '/usr/local/lib/systemd/system'];
const FOLDERS = [...LOCAL_FOLDERS, '/usr/lib/systemd/system', '/lib/systemd/system'];
/** Relative paths start from the user's home directory. */
const USER_FOLDERS = [
  '.config/systemd/user',
  '/etc/systemd/user',
  '.local/share/systemd/user',
  '/usr/lib/systemd/user',
];

/** The paths that may define the unit; a template defines its instances. */
export function unitFiles({ name, scope }: ScopedUnit): readonly string[] {
  const unit = unitName(name);
  const template = unit.replace(/@[^@]+(\.[a-z]+)$/, '@$1');
  return (scope === 'user' ? USER_FOLDERS : FOLDERS).flatMap((folder) =>
    [...new Set([unit, template])].map((file) => `${folder}/${file}`),
  );
}

/**
 * A shell condition: an administrator's unit file is not the one that systemd has loaded. For a running unit, systemd does not
 * notice a new file in a folder with a higher priority. Needs {@link defineOverridden}.
 * @param shown the output of `systemctl show -p FragmentPath`
 */
export function isOverridden({ name, scope }: ScopedUnit, shown: Script): Script {
  if (scope === 'user') return sh`overridden ${shown} "$PWD"/.config/systemd/user/${unitName(name)}`;
  return sh`overridden ${shown} ${LOCAL_FOLDERS.map((folder) => `${folder}/${unitName(name)}`)}`;
}

/** Defines the shell function of {@link isOverridden}. A symbolic link is an alias or a mask, with another path. */
export function defineOverridden(): Script {
  return sh`overridden() {
  shown=$1; shift
  for f; do
    if [ -L "$f" ]; then break; fi
    if [ -s "$f" ]; then case $shown in *"FragmentPath=$f"*) break ;; *) return 0 ;; esac; fi
  done
  return 1
}`;
}

/** The folders for drop-ins of the unit. */
export function dropInFolders(unit: ScopedUnit): readonly string[] {
  return unitFiles(unit).map((file) => `${file}.d`);
}

/**
 * Defines the shell function `dropins`: it calls a command with each drop-in file in these folders. systemd does not notice the
 * first drop-in of a unit by itself, because it remembers which folders exist.
 */
export function defineDropIns(): Script {
  return sh`dropins() {
  act=$1; shift
  for d; do if [ -d "$d" ]; then for f in "$d"/*.conf; do if [ -s "$f" ]; then "$act" "$f"; fi; done; fi; done
}`;
}

/**
 * Whether an earlier task that is not applied yet will create the unit's file (`whole`) or also change its drop-ins.
 * @param path the unit file that systemd uses now
 */
export function unitPending(
  pending: readonly Pending[],
  unit: ScopedUnit,
  whole: boolean,
  path = '',
): boolean {
  const all = unitFiles(unit);
  const files = readFiles(unit, path);
  // A service task has made systemd read the files before it.
  const read = whole ? -1 : (pendingStates(pending, 'service', unitId(unit)).at(-1)?.at ?? -1);
  return pendingStates(pending, 'file').some(
    ({ id, state, at }) =>
      at > read &&
      ((files.includes(withoutHome(id)) && state.exists !== false) ||
        (!whole && all.some((each) => withoutHome(id).startsWith(`${each}.d/`)))),
  );
}

/**
 * Whether the unit will have an `[Install]` section after the earlier tasks that are not applied yet; undefined if they don't
 * change that.
 * @param path the unit file that systemd uses now
 */
export function installPending(
  pending: readonly Pending[],
  unit: ScopedUnit,
  path: string,
): boolean | undefined {
  const text = readFiles(unit, path)
    .flatMap((file) =>
      file.startsWith('/')
        ? file
        : pendingStates(pending, 'file').flatMap(({ id }) => (withoutHome(id) === file ? id : [])),
    )
    .map((file) => pathStates(pending, file).findLast((desired) => desired.text !== undefined)?.text)
    .find((each) => each !== undefined);
  return text === undefined ? undefined : /^\[Install\]/m.test(text);
}

/** The paths of unit files that systemd would read, given the one that it uses now: it ignores those with a lower priority. */
function readFiles(unit: ScopedUnit, path: string): readonly string[] {
  const all = unitFiles(unit);
  const index = all.indexOf(withoutHome(path));
  return index < 0 ? all : all.slice(0, index + 1);
}

/** A path in the form of {@link unitFiles}. */
export function withoutHome(path: string): string {
  return path.replace(/^.*\/(?=\.(?:config|local\/share)\/systemd\/user\/)/, '');
}

/**
 * Shell functions: `show_status` prints the unit's state and last log lines; `settle STATE` waits for a state;
 * `reload_if_changed` makes systemd read changed unit files; `launch VERB` starts, restarts or reloads the unit, and fails
 * unless it keeps running. A simple service is active at once, even if it is about to fail, and `Restart=` hides a failure.
 * Markers on hosts have hashes of the text for handlers, so it must not change.
 * @param known the state of the unit before `launch start`, which saves questions
 */
export function unitFunctions(
  unit: ScopedUnit,
  known?: { readonly active: string; readonly type: string },
): Script {
  const reset = sh`# After too many failures systemd does not start a unit again until they are reset.
  if [ "$(state)" = ActiveState=failed ]; then systemctl --no-ask-password reset-failed -- "$unit" </dev/null || :; fi`;
  const start = sh`systemctl --no-ask-password "$1" -- "$unit" </dev/null || { show_status; exit 1; }`;
  // A start resets the number of restarts.
  const watch = sh`sleep 0.3 2>/dev/null || sleep 1
  case $(systemctl show -p ActiveState,NRestarts -- "$unit" </dev/null) in
    NRestarts=0?ActiveState=active | ActiveState=active?NRestarts=0) return 0 ;;
  esac`;
  return sh`unit=${unitName(unit.name)}
show_status() { systemctl status --no-pager --full --lines=15 -- "$unit" >&2 </dev/null || :; }
${defineDropIns()}
${defineOverridden()}
reload_if_changed() {
  seen=$(systemctl show -p NeedDaemonReload,DropInPaths,FragmentPath -- "$unit" </dev/null)
  unread() { case "$seen " in *"/\${1##*/}"[!a-zA-Z0-9_.-]*) ;; *) seen="$seen=yes" ;; esac; }
  dropins unread ${dropInFolders(unit)}
  if ${isOverridden(unit, sh`"$seen"`)}; then seen="$seen=yes"; fi
  case $seen in *=yes*) systemctl daemon-reload </dev/null ;; esac
}
state() { systemctl show -p ActiveState -- "$unit" </dev/null; }
settle() {
  tries=0
  while :; do
    case "$1 $(state)" in
      'active ActiveState=active' | 'inactive ActiveState=inactive' | 'inactive ActiveState=failed') return 0 ;;
      'active ActiveState=failed' | 'active ActiveState=inactive') break ;;
    esac
    tries=$((tries + 1))
    if [ "$tries" -ge 450 ]; then break; fi
    sleep 0.2 2>/dev/null || sleep 1
  done
  printf '%s is not %s\n' "$unit" "$1" >&2
  show_status
  return 1
}
restarts() { systemctl show -p NRestarts -- "$unit" </dev/null; }
launch() {
  ${known?.active === 'inactive' ? [] : reset}
  ${lines(start, /^(?:simple|exec|idle|forking)$/.test(known?.type ?? '') && watch)}
  kind=$(systemctl show -p Type,ConditionResult,ActiveState -- "$unit" </dev/null)
  case $kind in *ConditionResult=no*) case $kind in *=inactive*)
    printf 'systemd does not start %s: one of its conditions is false\n' "$unit" >&2
    show_status
    if [ "$1" = start ]; then return 1; else return 0; fi ;;
  esac ;; esac
  case $kind in
    *Type=oneshot*) return 0 ;;
    *Type=simple* | *Type=exec* | *Type=idle* | *Type=forking*) ;;
    *) settle active; return ;;
  esac
  for _ in 1 2 3; do
    count=$(restarts)
    sleep 0.3 2>/dev/null || sleep 1
    settle active
    if [ "$(restarts)" = "$count" ]; then return 0; fi
  done
  printf '%s fails and is restarted again and again\n' "$unit" >&2
  show_status
  return 1
}`;
}
