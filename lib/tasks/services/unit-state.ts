import { posix } from 'node:path';
import type { Fact, JointProbe } from '../../model/fact.ts';
import { lacking, notFoundIn } from '../../model/programs.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import {
  defineDropIns,
  defineOverridden,
  dropInFolders,
  isOverridden,
  isTemplate,
  unitFiles,
  unitId,
  unitName,
  withoutHome,
} from './unit.ts';
import { inScope, type ScopedUnit, scopedUnit, type UnitScope } from './user-manager.ts';

/** The state of a systemd unit, as systemd reports it. */
export interface UnitState {
  /** `loaded`, `not-found`, `masked`, … */
  readonly load: string;
  readonly active: string;
  readonly sub: string;
  /** `enabled`, `disabled`, `static`, `masked`, … */
  readonly file: string;
  /** The path of the unit file that systemd has loaded; empty if there is none. */
  readonly path: string;
  /** `simple`, `oneshot`, `notify`, … */
  readonly type: string;
  /** A oneshot service that counts as active after it has exited. */
  readonly remains: boolean;
  /** The unit file or a drop-in has changed since systemd loaded it. */
  readonly needsReload: boolean;
  /** There is a unit file that systemd has not loaded yet. */
  readonly unread: boolean;
  /** Whether a new or changed unit file has an `[Install]` section; undefined if systemd has read the file. */
  readonly installable: boolean | undefined;
  /** `enabled`, `disabled` or `partly enabled`, for an init script and for a unit that enables others with `Also=`. */
  readonly enablement?: string;
}

/** A unit without an [Install] section can be neither enabled nor disabled: other units start it. */
export const FIXED = ['static', 'indirect', 'generated', 'transient', 'alias'];

const PROPERTIES =
  'LoadState,ActiveState,SubState,UnitFileState,FragmentPath,DropInPaths,NeedDaemonReload,Type,RemainAfterExit';

/** The state of a systemd unit. One `systemctl` reads the units of all tasks and steps that need one at the same time. */
export function unitFact(name: string, scope?: UnitScope | number): Fact<UnitState> {
  const unit = scopedUnit(name, scope);
  return {
    name: `service ${unitId(unit)}`,
    script: inScope(
      unit,
      isTemplate(name) ? showTemplate(name) : lines(showUnits([name]), showFiles(unit, 0)),
    ),
    joint: isTemplate(name) || unit.scope === 'user' ? undefined : { probe: jointUnits, item: [name] },
    parse: (reply) => parse(reply, unit),
  };
}

/** systemd never loads a template, so only its links have a state. `indirect` means that some instance is enabled. */
function showTemplate(name: string): Script {
  return sh`s=$(systemctl is-enabled -- ${unitName(name)}) load=loaded
case $s in '' | not-found) s= load=not-found ;; masked*) load=masked ;; indirect) s='partly enabled' ;; esac
printf 'LoadState=%s\nActiveState=inactive\nUnitFileState=%s\n' "$load" "$s"`;
}

/** Prints what systemd knows, and prepares {@link showFiles}. */
function showUnits(names: readonly string[]): Script {
  return sh`s=$(systemctl show -p ${PROPERTIES} -- ${names.map(unitName)})
printf '%s\n' "$s"
${defineEnablement}
${defineInstallable()}
${defineOverridden()}
${defineDropIns()}
found() { printf 'DropIn=%s\n' "$1"; }`;
}

/** Prints what the unit's files say. It starts a program only if systemd has not read one of them. */
function showFiles(unit: ScopedUnit, place: number): Script {
  return sh`o=no
if ${isOverridden(unit, sh`"$s"`)}; then o=yes; echo Overridden=yes; fi
case $o$s in yes* | *LoadState=not-found* | *NeedDaemonReload=yes*) installable ${unitFiles(unit)} ;; esac
enablement ${place} ${unitName(unit.name)}
dropins found ${dropInFolders(unit)}`;
}

/** Defines the shell function `installable`: it prints whether the first of these files that exists has an `[Install]` section. */
function defineInstallable(): Script {
  return sh`installable() {
  for f; do
    if [ -e "$f" ]; then
      if grep -q '^\[Install\]' "$f"; then echo Install=yes; else echo Install=no; fi
      break
    fi
  done
}`;
}

/** One `systemctl` for all units: it costs as much for many as for one. The files of each unit follow, after its number. */
const jointUnits: JointProbe = {
  name: 'units',
  script: (items) =>
    lines(
      showUnits(items.flat()),
      ...items.flat().flatMap((name, i) => [sh`echo ${`files ${i}`}`, showFiles({ name }, i)]),
    ),
  split({ code, stdout, stderr }, items) {
    const [shown = '', ...files] = stdout.split(/\n?files \d+(?:\n|$)/);
    const blocks = shown.split('\n\n');
    const isComplete = blocks.length === items.length && files.length === items.length;
    if (!isComplete || !blocks.every((block) => block.includes('LoadState='))) return undefined;
    return blocks.map((block, i) => {
      const isRead = !/^(?:LoadState=not-found|NeedDaemonReload=yes|Overridden=yes)$/m.test(
        `${block}\n${files[i]}`,
      );
      const own = (files[i] ?? '')
        .split('\n')
        .filter((line) => /^(?:DropIn|InitScript|Also)=/.test(line) || (line !== '' && !isRead));
      return { code, stdout: [block, ...own].join('\n'), stderr };
    });
  },
};

function parse({ stdout, stderr }: Reply, unit: ScopedUnit): UnitState {
  const { name, scope } = unit;
  if (scope === 'user' && stdout === '' && stderr !== '') throw new Error(stderr);
  if (notFoundIn(stderr) === 'systemctl') throw new Error(lacking({ name: 'systemctl', from: 'systemd' }));
  const values = new Map(
    stdout.split('\n').map((row) => [row.replace(/=.*/, ''), row.replace(/^[^=]*=?/, '')]),
  );
  const loaded = new Set(
    values
      .get('DropInPaths')
      ?.split(' ')
      .map((path) => posix.basename(path)),
  );
  const dropIns = [...stdout.matchAll(/^DropIn=(.+)$/gm)].map(([, path = '']) => posix.basename(path));
  const load = values.get('LoadState');
  if (load === undefined) throw new Error(`unexpected output of systemctl for ${name}: ${stderr || stdout}`);
  // For a masked unit with a drop-in, systemd asks for a reload also right after one.
  const isMasked = load === 'masked' && values.get('UnitFileState')?.startsWith('masked');
  const path = values.get('FragmentPath') ?? '';
  // Generated and transient units can have a higher priority than any file.
  const hasOtherFile = values.has('Overridden') && unitFiles(unit).includes(withoutHome(path));
  const install = values.get('Install');
  const enablement =
    (install === undefined && scope !== 'user') || values.get('UnitFileState') === 'indirect'
      ? enablementOf(stdout, values.get('UnitFileState') ?? '')
      : undefined;
  return {
    load,
    active: values.get('ActiveState') ?? '',
    sub: values.get('SubState') ?? '',
    file: values.get('UnitFileState') ?? '',
    path,
    type: values.get('Type') ?? '',
    remains: values.get('RemainAfterExit') === 'yes',
    needsReload:
      (values.get('NeedDaemonReload') === 'yes' && !isMasked) ||
      (load === 'loaded' && (hasOtherFile || dropIns.some((name) => !loaded.has(name)))),
    unread: load === 'not-found' && (install ?? enablement) !== undefined,
    installable: install === undefined ? undefined : install === 'yes',
    ...(enablement && { enablement }),
  };
}

/**
 * Defines `enablement NUMBER UNIT`, for units whose `UnitFileState` does not say whether `systemctl enable` has something to
 * do: an init script, and an `indirect` unit. It starts programs only for the latter. `$s` is the output of `systemctl
 * show`, and NUMBER the place of the unit in it.
 */
const defineEnablement = sh`indirect=
case $s in *UnitFileState=indirect*)
  indirect=$(printf '%s\n' "$s" | { n=0; while read -r row; do
    case $row in '') n=$((n + 1)) ;; UnitFileState=indirect) printf ' %s ' "$n" ;; esac
  done; }) ;;
esac
enablement() {
  if [ -x "/etc/init.d/\${2%.service}" ]; then
    e=disabled
    for f in /etc/rc[2-5].d/S[0-9][0-9]"\${2%.service}"; do if [ -L "$f" ]; then e=enabled; fi; done
    echo "InitScript=$e"
  fi
  case $indirect in *" $1 "*)
    systemctl cat -- "$2" 2>/dev/null | while IFS='= ' read -r key units; do
      case $key in
        Also) systemctl is-enabled -- $units </dev/null 2>/dev/null | sed 's/^/Also=/' ;;
        WantedBy | RequiredBy) echo Also=disabled ;;
      esac
    done ;;
  esac
}`;

/** Reads the output of `enablement`. @param file the `UnitFileState` */
function enablementOf(stdout: string, file: string): string | undefined {
  if (file === 'generated' || file === '') return /^InitScript=(\w+)$/m.exec(stdout)?.[1];
  const states = new Set([...stdout.matchAll(/^Also=(enabled|disabled)$/gm)].map(([, state]) => state));
  return states.size > 1 ? 'partly enabled' : [...states][0];
}
