import { defineTask } from '../../model/define-task.ts';
import type { JointProbe } from '../../model/fact.ts';
import { pendingStates } from '../../model/resources/predicted.ts';
import type { Change, Pending, TaskType } from '../../model/task.ts';
import type { Script } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { losses } from '../support/losses.ts';
import { PACKAGE, VERSION, validateName } from '../support/names.ts';
import { aptJoint } from './managers/apt-joint.ts';
import { isCollection, isDnfName } from './managers/dnf-names.ts';
import {
  changedNames,
  IMPOSSIBLE,
  isVersion,
  type ManagerName,
  type PackageState,
  type Packages,
  type PackageWant,
  packageEffects,
} from './managers/manager.ts';
import { MANAGERS, managerIn, managerOf, withManager } from './managers/managers.ts';

export type { PackageWant };

export const packageType: TaskType<PackageWant, PackageState> = {
  name: 'package',
  argumentShape: SHAPES.PackageWant,
  title: (want) =>
    ['package', namesOf(want).join(', '), want.version, want.state === 'present' ? undefined : want.state]
      .filter(Boolean)
      .join(' '),
  resources: (want) =>
    namesOf(want).map((id) => ({
      kind: 'package',
      id,
      state: {
        exists: want.state !== 'absent',
        version: want.state === 'latest' ? want.state : want.version,
        hold: want.hold,
      },
    })),
  sideEffects: ({ state }, changes) =>
    changes ? packageEffects(changes) : state === 'absent' ? 'anything' : 'additions',
  predict,
  dependsOn: (earlier, { state }) => state === 'latest' && isListChange(earlier),
  validate(want) {
    const names = namesOf(want);
    if (names.length === 0) throw new Error('package needs at least one name');
    for (const name of names) {
      if (!isDnfName(name)) validateName('package', name, PACKAGE);
      else if (want.version !== undefined || want.hold !== undefined)
        throw new Error(`version and hold need the name of a package, not ${name}`);
      else if (want.state === 'latest' && isCollection(name))
        throw new Error(`${name} can't be latest: make it present, and add packageUpgrade() after it`);
    }
    for (const ids of [want.enableRepositories ?? [], want.disableRepositories ?? []]) {
      for (const id of ids) validateName('repository', id, /^[\w*?][\w.:*?-]*$/);
    }
    if (want.purge && want.state !== 'absent') throw new Error("purge needs state: 'absent'");
    if (want.targetRelease !== undefined) validateName('release', want.targetRelease, /^\w[\w.+/-]*$/);
    if (want.version !== undefined) validateName('version', want.version, VERSION);
    if ((want.version !== undefined || want.hold !== undefined) && (want.state ?? 'present') !== 'present')
      throw new Error(`version and hold need the state present, not ${want.state}`);
  },
  fact: (want) => ({
    name: `packages ${namesOf(want).join(', ')}`,
    script: probe(want),
    joint:
      (want.state ?? 'present') === 'present' && !namesOf(want).some(isDnfName)
        ? { probe: joint(want.manager), item: namesOf(want) }
        : undefined,
    parse: (reply) => parse(reply, want),
  }),
  diff,
  consequences,
  expects: (want) =>
    namesOf(want).some((name) => isDnfName(name) || name.includes(':'))
      ? undefined
      : ({ manager }) => managerOf(manager).expects(packagesOf(want)),
  apply(want, changes, state) {
    const wanted = packagesOf(want);
    const script = managerOf(state.manager).apply(wanted, changes, state);
    const joint = state.manager === 'apt' ? aptJoint(wanted, changes) : undefined;
    return { script, joint: joint && { ...joint, replaces: script } };
  },
};

/**
 * Installs, upgrades or removes packages with apt, dnf or yum.
 * @example
 * packages({ names: ['nginx', 'curl'], recommends: false })
 */
export const packages = defineTask(packageType);

function namesOf({ names }: PackageWant): readonly string[] {
  return typeof names === 'string' ? [names] : names;
}

function packagesOf(want: PackageWant): Packages {
  return { ...want, names: namesOf(want), state: want.state ?? 'present' };
}

function probe(want: PackageWant): Script {
  return withManager((name) => managerOf(name).probe(packagesOf(want)), want.manager);
}

/** Reads all packages at once. */
function joint(manager: ManagerName | undefined): JointProbe {
  return {
    name: `packages ${manager ?? ''}`,
    script: (items) => probe({ names: [...new Set(items.flat())], ...(manager ? { manager } : {}) }),
    split(reply, items) {
      const [first, ...rows] = reply.stdout.split('\n');
      const found = MANAGERS.find((name) => first === `manager|${name}`);
      const rowsOf = found && managerOf(found).split(rows);
      return items.map((names) =>
        rowsOf ? { ...reply, stdout: [first, ...rowsOf(names)].join('\n') } : reply,
      );
    },
  };
}

function parse({ stdout }: Reply, want: PackageWant): PackageState {
  return managerOf(managerIn(stdout, want.manager)).parse(stdout.split('\n').slice(1), packagesOf(want));
}

function predict(now: PackageState, want: PackageWant, pending: readonly Pending[]): PackageState {
  const desiredStates = namesOf(want).flatMap((name) => pendingStates(pending, 'package', name));
  if (desiredStates.length === 0) return now;
  const [installed, newer] = [new Map(now.installed), new Map(now.newer)];
  const [broken, held, automatic] = [new Set(now.broken), new Set(now.held), new Set(now.automatic)];
  for (const { id, state } of desiredStates) {
    const { exists = true, version = installed.get(id) ?? 'latest', hold = exists && held.has(id) } = state;
    if (exists) installed.set(id, version);
    else installed.delete(id);
    if (version === 'latest') newer.delete(id);
    held[hold ? 'add' : 'delete'](id);
    broken.delete(id);
    automatic.delete(id);
  }
  return { ...now, installed, newer, broken, held, automatic };
}

function diff(state: PackageState, want: PackageWant, pending: readonly Pending[]): readonly Change[] {
  const { installed, broken, newer, held, stale, automatic } = state;
  if (
    state.manager === 'apt' &&
    [want.enableRepositories ?? [], want.disableRepositories ?? []].flat().length > 0
  )
    throw new Error(
      "apt can't choose repositories for one task: remove enableRepositories and disableRepositories",
    );
  if (state.manager === 'yum' && want.removeConflicts)
    throw new Error("yum can't remove conflicts: add packages({ names, state: 'absent' }) before it");
  if (state.manager !== 'apt' && want.targetRelease !== undefined)
    throw new Error(`${state.manager} has no target release: use enableRepositories`);
  const unsupported =
    state.manager !== 'dnf' && namesOf(want).find(state.manager === 'apt' ? isDnfName : isCollection);
  if (unsupported)
    throw new Error(`${state.manager} can't install or remove ${unsupported}: name the packages themselves`);
  const changes: Change[] = [];
  if (want.updateCache && want.state === 'latest' && stale)
    changes.push({ what: 'package lists', from: 'old', to: 'fresh' });
  for (const name of namesOf(want)) {
    const version = installed.get(name);
    const what = `package ${name}`;
    if (want.state === 'absent') {
      if (version !== undefined || broken.has(name))
        changes.push({ what, from: version || 'half installed', to: 'absent' });
      const files = state.configured?.get(name);
      if (files) changes.push({ what: `configuration of ${name}`, to: 'purged' }, ...losses('file', files));
    } else if (version === undefined) {
      changes.push({
        what,
        from: broken.has(name) ? 'half installed' : 'absent',
        to: want.version ?? 'present',
      });
    } else if (want.version !== undefined && !isVersion(version, want.version)) {
      changes.push({ what, from: version || 'provided by another package', to: want.version });
    } else if (want.state === 'latest' && newer.has(name)) {
      changes.push({ what, from: version, to: newer.get(name) });
    }
    // apt never removes a held package by itself.
    if (version && automatic?.has(name) && want.markManual !== false && !(want.hold ?? held.has(name)))
      changes.push({ what: `mark of ${name}`, from: 'automatic', to: 'manual' });
    if (want.hold !== undefined && want.hold !== held.has(name)) {
      const [from, to] = want.hold ? ['off', 'on'] : ['on', 'off'];
      changes.push({ what: `hold of ${name}`, from, to });
    }
  }
  if (want.state === 'latest' && changes.length === 0) requireCandidates(state, want, pending);
  return changes;
}

function isListChange({ type }: Pending): boolean {
  return type === 'package-lists' || type === 'package-repository';
}

/** @throws Error unless the host's package lists can show that there is no newer version */
function requireCandidates(
  { lacksCandidates }: PackageState,
  { targetRelease }: PackageWant,
  pending: readonly Pending[],
): void {
  if (lacksCandidates && targetRelease !== undefined && !pending.some(isListChange))
    throw new Error(
      `apt's lists have no release ${targetRelease}: correct targetRelease, or add packageLists() before it`,
    );
}

/** The other packages that the manager would remove. */
function consequences(
  want: PackageWant,
  changes: readonly Change[],
  state: PackageState,
  pending: readonly Pending[],
) {
  const wanted = packagesOf(want);
  if (changedNames(wanted, changes).length === 0) return undefined;
  const manager = managerOf(state.manager);
  const isKnown = (name: string) =>
    (want.state === 'absent' &&
      wanted.names.some((each) => [each, each.replace(/[:.][a-z]\w*$/, '')].includes(name))) ||
    pendingStates(pending, 'package', name).at(-1)?.state.exists === false;
  return {
    name: `simulation for ${wanted.names.join(', ')}`,
    script: manager.simulate(wanted, changes, state),
    none: manager.removesOnly(want.state === 'absent' ? wanted.names : []),
    parse({ code, stdout, stderr }: Reply): readonly Change[] {
      // An earlier task may add the repository.
      if (code === IMPOSSIBLE && pending.length === 0)
        throw new Error(`${state.manager} rejects the change: ${stderr}`);
      return [...manager.removals(stdout)]
        .filter(([name]) => !isKnown(name))
        .map(([name, from]) => ({ what: `package ${name}`, from, to: 'absent' }));
    },
  };
}
