import { defineTask } from '../../model/define-task.ts';
import { pendingStates, predicted } from '../../model/resources/predicted.ts';
import type { Removable } from '../../model/resources/removable.ts';
import type { Restorable, Undo } from '../../model/resources/undo.ts';
import type { BuiltInType, Change, GivenTaskOptions, Pending, Task } from '../../model/task.ts';
import { checkTaskArguments } from '../../model/task-arguments.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { willExist } from '../support/pending.ts';
import { activity, enablement } from '../support/undo/service.ts';
import { daemonReload, reload, restart } from './handlers.ts';
import {
  dropInFolders,
  installPending,
  isTemplate,
  unitFiles,
  unitFunctions,
  unitId,
  unitName,
  unitPending,
} from './unit.ts';
import { expectedUnit } from './unit-expectation.ts';
import { changeLinks, reloadAfterLinks, systemctl } from './unit-links.ts';
import { checkingParts } from './unit-parts.ts';
import { FIXED, type UnitState, unitFact } from './unit-state.ts';
import { inScope, type ScopedUnit, scopeSuffix, validateUnit } from './user-manager.ts';

export { type UnitState, unitFact } from './unit-state.ts';

/**
 * Set at least one of `state`, `enabled` and `masked`. The task reloads systemd if the unit file has changed, waits for
 * the state, and fails if the service exits within 0.3 seconds of starting, or keeps restarting. `enabled` skips a unit
 * without `[Install]`.
 */
export interface ServiceWant extends ScopedUnit {
  /** `restarted` and `reloaded` cause a change on every run, so prefer a handler. Default: unchanged. */
  readonly state?: 'started' | 'stopped' | 'restarted' | 'reloaded' | undefined;
  /** Whether the unit starts at boot. Default: unchanged. */
  readonly enabled?: boolean | undefined;
  /** Whether the unit is masked: nothing can start it. Default: unchanged. */
  readonly masked?: boolean | undefined;
}

export const serviceType: BuiltInType<ServiceWant, UnitState> = {
  name: 'service',
  argumentShape: SHAPES.ServiceWant,
  title: ({ state, ...unit }) => `service ${unitId(unit)}${state ? ` ${state}` : ''}`,
  resources({ state, enabled, masked, ...unit }) {
    const running = state && state !== 'stopped';
    return [
      {
        kind: 'service',
        id: unitId(unit),
        state: { running, enabled, masked: running || enabled ? false : masked },
      },
    ];
  },
  predict,
  undo,
  builtInRemoval,
  validate(want) {
    const { name, state, enabled, masked } = want;
    validateUnit(want);
    if (want.user !== undefined && want.scope !== 'user')
      throw new Error(
        `service ${name} has a user, but is a unit of the system: add scope: 'user', or remove user`,
      );
    if (state !== undefined && isTemplate(name))
      throw new Error(
        `${unitName(name)} is a template, which can't be ${state}: name an instance after the @`,
      );
    if (masked && (enabled || (state !== undefined && state !== 'stopped'))) {
      throw new Error(`service ${name} can't be masked and also started or enabled`);
    }
    if (state === undefined && enabled === undefined && masked === undefined) {
      throw new Error(`service ${name} needs state, enabled or masked`);
    }
  },
  fact: (want) => unitFact(want.name, want),
  diff,
  apply(want, changes, state) {
    const isPostponable = want.scope !== 'user' && changes.some(({ what }) => what === 'enabled');
    const script = inScope(want, apply(want, changes, state));
    return isPostponable ? { script, postponable: reloadAfterLinks(want.name) } : script;
  },
  // What a target starts depends on the links that earlier tasks have made.
  expects: (want) => (want.name.endsWith('.target') ? undefined : (state) => expectedUnit(want, state, [])),
  assumes: (want, state, _found, changes = []) => expectedUnit(want, state, changes),
  reads: (want) => (want.scope === 'user' ? [] : [...unitFiles(want), ...dropInFolders(want)]),
};

const lasting = defineTask(serviceType);
const everyTime = defineTask<ServiceWant, UnitState>({ ...serviceType, always: true });

/**
 * Starts, stops, enables or masks a systemd unit. Init scripts work too.
 * @example
 * service({ name: 'nginx', state: 'started', enabled: true })
 */
export function service(want: ServiceWant, options?: GivenTaskOptions): Task {
  const { value } = checkTaskArguments(want, serviceType);
  const again = value.state === 'restarted' || value.state === 'reloaded';
  const user = value.scope === 'user' && value.user === undefined && options?.as;
  return (again ? everyTime : lasting)(user ? { ...want, user } : want, options);
}

function builtInRemoval({ name, user, scope, ...want }: ServiceWant, id: string): readonly Removable[] {
  const property = (what: string, args: object): Removable => ({
    type: 'service',
    names: [`${id} ${what}`],
    want: { name, user, scope, ...args },
    label: `${id} (${what})`,
    isCreated: (changes) => changes.some((each) => each.what === what),
  });
  return [
    ...(want.masked ? [property('masked', { masked: false })] : []),
    ...(want.enabled ? [property('enabled', { enabled: false })] : []),
    ...(want.state === 'started' ? [property('running', { state: 'stopped' })] : []),
  ];
}

function undo({ state, ...unit }: ServiceWant): Undo {
  const { name } = unit;
  const scoped = (value: Restorable): Restorable => ({
    ...value,
    name: value.name + scopeSuffix(unit),
    read: inScope(unit, value.read),
    joint: unit.scope === 'user' ? undefined : value.joint,
    restore: inScope(unit, value.restore),
  });
  const [enabled, running] = [scoped(enablement(unitName(name))), activity(unitName(name))];
  if (state === undefined || state === 'started')
    return {
      values: isTemplate(name) ? [enabled] : [enabled, scoped(running)],
      ...(unit.scope === 'user' && {
        repeat: { name: daemonReload.name + scopeSuffix(unit), script: inScope(unit, daemonReload.script) },
      }),
    };
  // A rollback starts a stopped unit before it restores the files of earlier tasks, so that unit needs a restart too.
  const handler = (state === 'reloaded' ? reload : restart)(name, unit.scope === 'user' ? unit : undefined);
  // A failed unit can't start before its files are restored. The handler starts it afterwards.
  const restore = sh`{ ${running.restore}; } || [ "$old" = running ]`;
  return {
    values: [enabled, scoped({ ...running, restore })],
    repeat: { name: handler.name, script: handler.afterUndo ?? handler.script },
  };
}

function predict(now: UnitState, want: ServiceWant, pending: readonly Pending[]): UnitState {
  const wanted = predicted(pending, 'service', unitId(want));
  if (wanted === undefined) return now;
  const { running, enabled, masked } = wanted;
  const file = enabled ? 'enabled' : 'disabled';
  return {
    ...now,
    unread: false,
    needsReload: false,
    ...((now.unread || masked === false) && { load: 'loaded' }),
    ...(masked === false && now.file.startsWith('masked') && { file }),
    ...(enabled !== undefined && !FIXED.includes(now.enablement ?? now.file) && { file, enablement: file }),
    ...(masked && { load: 'masked', file: 'masked' }),
    ...(running !== undefined &&
      (running ? { active: 'active', sub: 'running' } : { active: 'inactive', sub: 'dead' })),
  };
}

function diff(now: UnitState, want: ServiceWant, pending: readonly Pending[]): readonly Change[] {
  const { name, state, enabled, masked } = want;
  const filePending = unitPending(pending, want, true);
  const missing = now.load === 'not-found' && !now.unread;
  const needed = state === 'started' || state === 'restarted' || state === 'reloaded' || enabled === true;
  if (missing && needed && !filePending)
    throw new Error(`the host has no unit ${unitName(name)}${scopeSuffix(want)}`);
  if (now.load === 'masked' && needed && masked !== false) {
    throw new Error(`${unitName(name)} is masked: set masked: false to unmask it`);
  }
  if (masked && now.load !== 'masked' && want.scope !== 'user' && hasOwnFile(now, name, pending)) {
    throw new Error(
      `${unitName(name)} has its unit file in /etc/systemd/system, so systemd can't mask it: remove the file`,
    );
  }
  const changes: Change[] = [];
  const unread =
    now.unread || now.needsReload || (isKept(now) && unitPending(pending, want, false, now.path));
  if (unread) changes.push({ what: 'unit file', from: 'not read', to: 'read' });
  const isMasked = now.load === 'masked' || now.file.startsWith('masked');
  if (masked !== undefined && masked !== isMasked) {
    changes.push({ what: 'masked', from: String(isMasked), to: String(masked) });
  } else if (masked && now.file === 'masked-runtime') {
    changes.push({ what: 'masked', from: 'until the next boot', to: 'true' });
  }
  return [
    ...changes,
    ...enabledChanges(now, want, missing, installPending(pending, want, now.path) ?? now.installable),
    ...stateChanges(isRestarted(pending, want) ? { ...now, active: 'active', sub: 'running' } : now, want),
  ];
}

/** Whether a handler that has not run yet restarts the service after all earlier tasks for it. That also starts a stopped one. */
function isRestarted(pending: readonly Pending[], unit: ScopedUnit): boolean {
  const last = (kind: string, id: string) => pendingStates(pending, kind, id).at(-1)?.at ?? -1;
  return last('restart', `of ${unitId(unit)}`) > last('service', unitId(unit));
}

/** Whether systemd keeps the unit in memory. It reads the files of all others when it needs them. */
function isKept({ load, active, file }: UnitState): boolean {
  return load !== 'not-found' && load !== 'masked' && (active !== 'inactive' || file.startsWith('enabled'));
}

/** Whether the place of the link that masks a unit is taken by its unit file. */
function hasOwnFile({ path }: UnitState, name: string, pending: readonly Pending[]): boolean {
  const place = `/etc/systemd/system/${unitName(name)}`;
  return willExist(pending, place, path === place);
}

/** @param installable whether the unit will have an `[Install]` section; undefined if no earlier task changes its file */
function enabledChanges(
  { file: now, enablement, path }: UnitState,
  { name, state, enabled, scope }: ServiceWant,
  missing: boolean,
  installable: boolean | undefined,
): Change[] {
  const file = fileState(enablement ?? now, installable);
  if (enabled === undefined || (missing && !enabled)) return [];
  if (!enabled && file === 'generated') {
    throw new Error(
      `${unitName(name)} is generated, for example from /etc/fstab, so systemd can't disable it`,
    );
  }
  const isOwn = path === '' || /^\/etc\/|\/\.config\/systemd\//.test(path);
  if (enabled && file === 'static' && isOwn && state !== undefined && state !== 'stopped') {
    const target = scope === 'user' ? 'default.target' : 'multi-user.target';
    throw new Error(
      `${unitName(name)} has no [Install] section, so it can't be enabled: add the section with WantedBy=${target}, or remove enabled if another unit starts it`,
    );
  }
  const isEnabled = file === 'enabled';
  // A linked unit does not start at boot, and `systemctl disable` would remove it.
  const isDisabled = !['enabled', 'enabled-runtime', 'partly enabled'].includes(file);
  if (FIXED.includes(file) || (enabled ? isEnabled : isDisabled)) return [];
  return [{ what: 'enabled', from: file || 'absent', to: enabled ? 'enabled' : 'disabled' }];
}

/** The state of the unit file in systemd's words, after the earlier tasks that are not applied yet. */
function fileState(now: string, installable: boolean | undefined): string {
  if (installable === false && ['', 'disabled'].includes(now)) return 'static';
  return installable && ['', 'static'].includes(now) ? 'disabled' : now;
}

function stateChanges({ active, sub, type, remains }: UnitState, { name, state }: ServiceWant): Change[] {
  const from = sub && sub !== active ? `${active} (${sub})` : active;
  switch (state) {
    case undefined:
      return [];
    case 'stopped':
      return active === 'inactive' || active === 'failed' ? [] : [{ what: 'running', from, to: 'stopped' }];
    case 'started':
      if (type === 'oneshot' && !remains) {
        throw new Error(
          `${unitName(name)} is a oneshot service that exits, so it can't stay started: use action()`,
        );
      }
      return active === 'active' || active === 'reloading' ? [] : [{ what: 'running', from, to: 'started' }];
    default:
      return [{ what: state, from, to: state }];
  }
}

function apply(
  { name, scope, enabled, masked }: ServiceWant,
  changes: readonly Change[],
  now: UnitState,
): Script {
  const change = (what: string) => changes.some((each) => each.what === what);
  const goal = changes.find(({ what }) => what === 'running')?.to;
  const verb = change('restarted')
    ? 'restart'
    : change('reloaded')
      ? 'reload-or-restart'
      : goal === 'started'
        ? 'start'
        : undefined;
  const unmasks = change('masked') && !masked;
  // A mask hides whether the unit is enabled.
  const enables = change('enabled') || (unmasks && enabled === false);
  // An earlier task may have given the unit another file.
  const known = change('unit file') || unmasks ? undefined : now;
  const isOwnName = known?.path.endsWith(`/${unitName(name)}`);
  return lines(
    sh`(
${unitFunctions({ name, scope }, verb === 'start' ? known : undefined)}
is() { [ "$(systemctl show -p UnitFileState -- "$unit" </dev/null)" = "UnitFileState=$1" ]; }`,
    change('unit file') && sh`systemctl daemon-reload </dev/null`,
    unmasks &&
      lines(systemctl('unmask'), sh`if is masked-runtime; then ${systemctl('unmask', '--runtime')}; fi`),
    // systemctl refuses to enable an alias, and disabling removes it.
    enables &&
      !isTemplate(name) &&
      !(enabled && isOwnName) &&
      sh`id=$(systemctl show -p Id -- "$unit" </dev/null); id=\${id#Id=}; unit=\${id:-$unit}`,
    enables && changeLinks({ name, scope }, enabled === true),
    verb && (verb === 'start' ? sh`launch ${verb}` : checkingParts(sh`launch ${verb}`)),
    goal === 'stopped' && sh`${systemctl('stop')} || { show_status; exit 1; }`,
    goal === 'stopped' && sh`settle inactive`,
    change('masked') && masked && lines(sh`unit=${unitName(name)}`, systemctl('mask')),
    sh`)`,
  );
}
