import { isDeepStrictEqual } from 'node:util';
import { NAMES } from '../../connection/known-vars.ts';
import { factBook } from '../../inventory/facts/book.ts';
import type { Inventory, InventoryHost } from '../../inventory/inventory.ts';
import { partsOf } from '../../inventory/parts.ts';
import { hasVariable, knownPart } from '../../inventory/unparsed.ts';
import type { ExtraVars } from '../../inventory/vars/extra-vars.ts';
import { numberWarnings, writtenVar } from '../../inventory/vars/templates.ts';
import { requireDecrypted } from '../../inventory/vars/vault-errors.ts';
import { externalPlayOf, wholeRunOf } from '../../model/external.ts';
import { type HostView, hostDefaults, type RoleHost } from '../../model/host-view.ts';
import type { Play, Playbook } from '../../model/play.ts';
import type { RoleUse } from '../../model/role.ts';
import { asInputError, inputError, type PlayError } from '../../util/errors.ts';
import { dropLateWarnings, reportLateWarnings } from '../../util/late-warnings.ts';
import { Mistakes } from '../../util/mistakes.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import { argumentCode } from '../../validation/mistakes/unknown-keys.ts';
import { checkAllow, unlessAllowed } from '../../validation/rules/strict.ts';
import { type CodedWarn, withCode } from '../../validation/rules/warning.ts';
import type { CheckedVars } from '../../validation/schema/schema.ts';
import { HostViews } from '../../variables/host-views.ts';
import { hasLateVars } from '../../variables/late-vars.ts';
import { playFiles } from '../../variables/play-files.ts';
import { refuseRemovedVars, removedVarsOf } from '../../variables/removed-vars.ts';
import { isWanted } from '../../variables/role-condition.ts';
import { allFiles } from '../../variables/role-files.ts';
import { RunSelection } from '../../variables/selection.ts';
import { refuseUnknownVars, renamedVars, roleVars } from '../../variables/vars.ts';
import type { RunOptions, Selection } from '../options.ts';
import { checkExternalRoles } from './external-roles.ts';
import {
  CONTROLLER,
  externalHost,
  lockHosts,
  type MatchedHosts,
  playHosts,
  withinLimit,
  withPlayLogin,
} from './hosts-of.ts';
import { inOrder, type Pace, paceOf } from './pace.ts';
import { patternErrors } from './pattern-errors.ts';
import { allowedAnywhere, checkPlaybookOptions } from './playbook-options.ts';
import { missingDependencies } from './role-dependencies.ts';
import { refuseMalformed } from './well-formed.ts';
import { workOf } from './work.ts';

const CONNECTION_VARIABLES: readonly string[] = Object.values(NAMES).flat();
const NAMES_CONTROLLER = /(?:^|[,:\s])(?:localhost|127\.0\.0\.1)(?:$|[,:\s])/;

/** A role in a planned play, with the variables of the hosts that it applies to. */
export interface PlannedRole {
  readonly use: RoleUse;
  readonly vars: ReadonlyMap<string, CheckedVars>;
  /** Whether its variables need facts. Then it is validated before its first step. */
  readonly usesFacts?: boolean;
  /** Set if its `when` needs facts. Removes those of the hosts from `vars` on which it is false. */
  readonly decide?: (hosts: readonly { readonly name: string }[]) => void;
}

/** A play that passed all checks that are possible without contacting a host. */
export interface PlannedPlay extends Pace {
  readonly name: string;
  readonly play: Play;
  /** The hosts to run on, in order. */
  readonly hosts: readonly InventoryHost[];
  /** All hosts of the play, without regard to the limit. */
  readonly allHosts: readonly HostView[];
  readonly roles: readonly PlannedRole[];
  /** Why the play has no hosts at all, even without a limit. */
  readonly none?: string | undefined;
  /** All hosts of the inventory, as roles see them. */
  readonly views: HostViews;
}

/** Changes the order of the hosts of a play with `serial` or `order`. @param index its position in the playbook */
export type Reorder = (
  hosts: readonly InventoryHost[],
  play: Play,
  index: number,
  warn: CodedWarn,
) => readonly InventoryHost[];

/** A playbook with its planned plays. */
export interface PlannedRun {
  readonly playbook: Playbook;
  readonly plays: readonly PlannedPlay[];
  /** With the inventory as the playbook and `-e` have changed it. */
  readonly options: RunOptions;
}

/**
 * Plans a run and finds all mistakes that can be found before a host is contacted.
 * @param warn receives possible mistakes, such as a play without hosts
 * @throws PlayError `input`
 */
export function plan(
  playbook: Playbook,
  inventory: Inventory,
  extra: ExtraVars,
  selection: Selection,
  warn: CodedWarn = () => {},
): readonly PlannedPlay[] {
  const planning = { inventory, extra, selection, warn, mistakes: new Mistakes() };
  const { plays } = draftPlan(checkPlaybookOptions(playbook, warn, inventory.playbookFolder), planning);
  planning.mistakes.refuse();
  return plays;
}

/** A plan that may run only if no mistake was found. Otherwise it lacks the plays and roles that have one. */
export interface PlanDraft {
  readonly plays: readonly PlannedPlay[];
  /** The hosts of the playbook's lock. */
  readonly locked: readonly InventoryHost[];
}

/** Like {@link plan}, but collects the mistakes, so that more checks can follow. @throws PlayError `input` for a malformed playbook */
export function draftPlan(playbook: Playbook, planning: Planning): PlanDraft {
  const { inventory, extra, selection, warn, mistakes } = planning;
  refuseMalformed(playbook);
  const uses = playbook.plays.flatMap((play) => play.roles ?? []);
  const hasExternalPlay = playbook.plays.some(externalPlayOf);
  for (const play of playbook.plays) mistakes.attempt(() => checkAllow(play, `play "${play.name}"`));
  const warnOfRun = unlessAllowed(warn, allowedAnywhere(playbook));
  // Neither a YAML playbook nor an ad hoc command has `allow`.
  const hasRules = playbook.plays.some((play) => !externalPlayOf(play) && !workOf(play));
  const ofPlugins =
    hasExternalPlay || uses.some((use) => use.foreign) ? partsOf(inventory)?.pluginWarnings : [];
  for (const text of inventory.warnings ?? []) {
    const doubt = inventory.doubts?.find((each) => each.text === text && each.variable === undefined);
    if (!ofPlugins?.includes(text)) warnOfRun(text, (hasRules && doubt?.code) || 'inventory');
  }
  for (const use of uses)
    for (const text of use.warnings ?? []) unlessAllowed(warn, use)(text, argumentCode(text));
  // Code outside of steps belongs to no single play or role.
  dropLateWarnings(allowedAnywhere(playbook).allow ?? []);
  for (const gate of [...playbook.plays, ...uses].flatMap(({ gates }) => gates ?? []))
    mistakes.attempt(() => checkAllow(gate, `gate "${gate.name}"`));
  for (const role of selection.roles ?? []) mistakes.attempt(() => refuseUnknownRole(role, uses));
  const views = new HostViews(inventory, extra, new RunSelection(selection));
  const hosts = [...inventory.hosts.values()];
  const isSet = (name: string) =>
    Object.hasOwn(extra.vars, name) || hosts.some((host) => hasVariable(host, name));
  const matching = patternErrors(playbook, inventory, isSet, mistakes);
  const plays = playbook.plays.flatMap((play, index) => {
    const name = play.name || `play ${index + 1}`;
    const external = externalPlayOf(play)?.hosts.map((host) => externalHost(host, inventory));
    if (external) {
      const none = external.length === 0 ? `"${play.hosts}" matches no host` : undefined;
      if (selection.roles?.length) return [];
      return { name, play, hosts: external, ...paceOf(external, play), allHosts: [], roles: [], none, views };
    }
    const matched = matching(play.hosts, () =>
      playHosts(name, play.hosts, inventory, withCode(warn, 'host-pattern')),
    );
    const fixed = inventory.fixedPlayHosts?.[index]?.map((host) => externalHost(host, inventory));
    return (
      (matched && mistakes.attempt(() => planPlay(play, name, index, matched, views, planning, fixed))) ?? []
    );
  });
  const { lock, formerParams = [] } = playbook;
  const locked =
    (lock && matching(lock.hosts, () => lockHosts(lock, inventory, withCode(warn, 'host-pattern')))) ?? [];
  mistakes.attempt(() => refuseRemovedVars(playbook.plays, inventory, extra));
  const taken = [...formerParams.map(({ variable }) => variable), ...removedVarsOf(playbook.plays).keys()];
  const misspelled = withCode(warnOfRun, 'unknown-variable');
  const isExternal = (name: string) =>
    playbook.plays.some((play) => externalPlayOf(play)?.mayRead?.(name)) ||
    uses.some((use) => use.foreign?.mayRead?.(name, inventory.playbookFolder));
  const parsed = hosts.map((host) => knownPart(host));
  mistakes.attempt(() => refuseUnknownVars(uses, parsed, extra, taken, misspelled, isExternal));
  for (const { variable, param } of formerParams)
    warn(`${variable} is now the parameter ${param}: replace it with -e ${param}=…`, 'deprecated');
  for (const text of renamedVars(uses, parsed, extra)) warn(text, 'deprecated');
  for (const text of new Set(parsed.flatMap(({ vars }) => numberWarnings(vars))))
    if (!playbook.plays.every(externalPlayOf)) warn(text, 'inventory');
  for (const play of plays) {
    const context = {
      playHosts: play.allHosts,
      designOnly: selection.designOnly ?? false,
      warn: withCode(warn, 'role'),
      placeOf: (host: string, variable: string) => views.place(host, variable, 'the playbook'),
    };
    const selected = play.roles.flatMap(({ use, vars }) => (vars.size > 0 ? use : []));
    for (const text of mistakes.attempt(() =>
      checkExternalRoles(selected, inventory.playbookFolder, isSet),
    ) ?? [])
      warn(text, 'ansible');
    for (const use of hasExternalPlay ? [] : selected)
      for (const text of orUndefined(() => missingDependencies(use, uses, inventory.playbookFolder)) ?? [])
        unlessAllowed(warn, use)(text, 'role-dependency');
    if (selected.some((use) => use.foreign)) reportLateWarnings(unlessAllowed(warn, play.play));
    for (const { use, vars, usesFacts } of play.roles)
      try {
        const group = (name: string) => views.group(name, unlessAllowed(warn, use));
        if (!usesFacts && vars.size > 0) use.validate(hostsOf(play, vars), { ...context, group });
      } catch (thrown) {
        mistakes.add(asInputError(thrown, { role: use.name }));
      }
  }
  // Another program's play can get hosts during the run.
  const left = plays.filter(({ hosts, play }) => hosts.length > 0 || externalPlayOf(play));
  if (left.every(({ hosts }) => hosts.length === 0) && mistakes.error === undefined && !wholeRunOf(playbook))
    mistakes.add(nothingToDo(plays, selection));
  // The lock is taken first, when only the login of a host's first play may exist.
  const first = new Map(
    left.toReversed().flatMap(({ hosts }) => hosts.map((host) => [host.name, host] as const)),
  );
  return { plays: left, locked: locked.map((host) => first.get(host.name) ?? host) };
}

function nothingToDo(plays: readonly PlannedPlay[], { limit }: Selection): PlayError {
  const empty = plays.flatMap(({ name, none }) => (none === undefined ? [] : [`play "${name}": ${none}`]));
  if (limit === undefined || empty.length === plays.length) {
    return inputError('nothing to do: no play has hosts', {
      why: empty.join('\n'),
      next: 'add hosts to these groups in the inventory, or correct the hosts of the plays',
    });
  }
  return inputError(`the limit "${limit}" matches no host of any play`, {
    next: 'list the hosts of each play with --list-hosts, without --limit',
  });
}

interface Planning {
  readonly inventory: Inventory;
  readonly extra: ExtraVars;
  readonly selection: Selection;
  readonly reorder?: Reorder | undefined;
  readonly mistakes: Mistakes;
  readonly warn: CodedWarn;
}

function planPlay(
  play: Play,
  name: string,
  index: number,
  { hosts: matched, names, none, isIntended }: MatchedHosts,
  views: HostViews,
  { inventory, extra, selection, warn, mistakes, reorder }: Planning,
  fixed?: readonly InventoryHost[],
): PlannedPlay {
  const all = inOrder(matched, play);
  if (none !== undefined && !isIntended) warn(`play "${name}" has no hosts: ${none}`, 'play-without-hosts');
  if (isIdle(play))
    warn(`play "${name}" has no roles, tasks or gates: it only connects to its hosts`, 'play-without-tasks');
  const limited = new Set(
    fixed && selection.limit !== undefined
      ? fixed
      : withinLimit(all, selection.limit, inventory, withCode(warn, 'host-pattern')),
  );
  const isInLimit = (host: InventoryHost) => limited.has(host) || host === CONTROLLER;
  const selected = new Map(
    all.map((host) => [
      host.name,
      views.selection.add(host.name, { name, play, isInLimit: isInLimit(host) }),
    ]),
  );
  const wanted = selection.roles ?? [];
  const isSelected = (host: InventoryHost) =>
    isInLimit(host) && (wanted.length === 0 || selected.get(host.name)?.length);
  const ordered = (own: readonly InventoryHost[]) =>
    play.serial || play.order ? (reorder?.(own, { ...play, name }, index, warn) ?? own) : own;
  const hosts = (fixed ?? ordered(all.filter(isSelected))).map((host) =>
    withPlayLogin(host, play, withCode(warn, 'connection-setting')),
  );
  requireDecrypted(hosts);
  if (hosts.includes(CONTROLLER) && isOutsideLimit(play, selection))
    warn(
      `play "${name}" runs on localhost although --limit does not select it: add localhost to the limit, or skip the play with --skip-tags`,
      'localhost-outside-limit',
    );
  // Not in the order of `order`: with `shuffle`, a role that numbers its hosts would change them in every run.
  const allHosts = names ? views.named(names) : matched.map((host) => views.of(host));
  views.add(play.roles ?? [], allHosts, play);
  for (const host of play.varsFiles && !fixed ? hosts : [])
    mistakes.attempt(() => views.scope(host, play).requirePlayFiles());
  for (const [variable, { value }] of allFiles(playFiles(play)).flatMap(({ entries }) => [...entries]))
    if (
      CONNECTION_VARIABLES.includes(variable) &&
      hosts.some(({ vars }) => !isDeepStrictEqual(writtenVar(vars, variable).value, value))
    )
      unlessAllowed(warn, play)(
        `${variable} in varsFiles of play "${name}" has no effect on connections: move it to the inventory`,
        'ignored-login',
      );
  const roles = (play.roles ?? []).flatMap((use) => {
    const chosen = hosts.filter((host) => selected.get(host.name)?.includes(use));
    if (wanted.length > 0 && chosen.length === 0) return [];
    const undecided = new Map<string, InventoryHost>();
    const mayRun = (host: InventoryHost) => {
      const { value, missing } = factBook().attempt(() => isWanted(use, host, play, views));
      return missing ? undecided.set(host.name, host) : value;
    };
    const own = mistakes.attempt(() =>
      chosen.filter(
        (host) => (use.appliesTo?.(views.of(host)) ?? true) && (use.when === undefined || mayRun(host)),
      ),
    );
    const vars = new Map<string, CheckedVars>();
    for (const host of own ?? []) {
      const scope = views.scope(host, play, use);
      mistakes.attempt(() =>
        vars.set(
          host.name,
          roleVars({ role: use, host, extra, scope }, hostDefaults(use, views.of(host), views.context)),
        ),
      );
    }
    const decide: PlannedRole['decide'] = (some) => {
      for (const host of some.flatMap((each) => undecided.get(each.name) ?? [])) {
        if (!isWanted(use, host, play, views)) vars.delete(host.name);
        undecided.delete(host.name);
      }
    };
    const late = undecided.size > 0 && { decide };
    const usesFacts = Boolean(late) || (factBook().reads > 0 && [...vars.values()].some(hasLateVars));
    return vars.size === own?.length ? [{ use, vars, ...(usesFacts && { usesFacts }), ...late }] : [];
  });
  return { name, play, allHosts, hosts, ...paceOf(hosts, play), roles, none, views };
}

/** Whether a play on the controller runs the user's own tasks, although the limit does not name the controller. */
function isOutsideLimit(
  { tasks, roles = [], tags = [] }: Play,
  { limit, skipTags }: Selection & Pick<RunOptions, 'skipTags'>,
): boolean {
  if (limit === undefined || NAMES_CONTROLLER.test(limit)) return false;
  const isOwn = tasks !== undefined || roles.some(({ selfContained }) => !selfContained);
  return isOwn && !tags.some((tag) => skipTags?.includes(tag));
}

function isIdle(play: Play): boolean {
  const { roles = [], tasks = [], gates = [] } = play;
  if ((workOf(play) ?? play.preTasks) !== undefined) return false;
  return roles.length === 0 && gates.length === 0 && typeof tasks !== 'function' && tasks.length === 0;
}

/** The hosts that a role applies to, with its variables. */
export function hostsOf(
  { hosts, views }: PlannedPlay,
  vars: PlannedRole['vars'],
): readonly RoleHost<CheckedVars>[] {
  return hosts.flatMap((host) => {
    const own = vars.get(host.name);
    return own === undefined ? [] : [views.withVars(host, own)];
  });
}

function refuseUnknownRole(role: string, uses: readonly RoleUse[]): void {
  const known = new Set(uses.map(({ name }) => name));
  if (known.has(role)) return;
  throw inputError(`no play has a role named "${role}"`, {
    next: didYouMean(role, known) ?? `the playbook's roles are: ${[...known].join(', ') || 'none'}`,
  });
}
