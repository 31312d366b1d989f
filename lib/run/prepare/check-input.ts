import { builtinConnections } from '../../connection/builtin.ts';
import { Connections } from '../../connection/registry.ts';
import type { Inventory, InventoryHost } from '../../inventory/inventory.ts';
import { isTemplateRefusal } from '../../inventory/vars/evaluation.ts';
import type { ExtraVars } from '../../inventory/vars/extra-vars.ts';
import { noExtraVars } from '../../inventory/vars/extra-vars.ts';
import { externalPlayOf } from '../../model/external.ts';
import type { ParametricPlaybook, Playbook } from '../../model/play.ts';
import { errorsIn, filePlace } from '../../util/errors.ts';
import { Mistakes } from '../../util/mistakes.ts';
import type { RunOptions } from '../options.ts';
import { SecretFiles } from '../schedule/hosts/secret-files.ts';
import { becomeUser } from './become.ts';
import type { Reorder } from './plan.ts';
import { draftPlan, type PlanDraft, type PlannedPlay, type PlannedRun } from './plan.ts';
import { checkSteps } from './steps/check-steps.ts';
import type { Purpose } from './steps/preview.ts';
import type { CheckedStep, Pass } from './steps/step-check.ts';
import { TagBook } from './steps/tag-book.ts';
import { checkTags } from './steps/unknown-tags.ts';
import { rejectUnsupported } from './unsupported.ts';
import type { Warnings } from './warnings.ts';

/** The input of a run, before its plays are checked. */
export interface RunInput {
  /** The playbook as the caller has passed it. */
  readonly requested: Playbook | ParametricPlaybook;
  /** The inventory before the playbook and `-e` have changed it. */
  readonly givenInventory: Inventory;
  readonly playbook: Playbook;
  readonly options: RunOptions;
  readonly mistakes: Mistakes;
  readonly warnings: Warnings;
  /** Whether another process has checked the tasks and the connections of all hosts. */
  readonly isChecked: boolean;
  /** For a list, mistakes in tasks and connections are warnings: the real run may get more variables. */
  readonly purpose: Purpose;
  readonly reorder?: Reorder;
  /** It is disposed when the run has ended. Undefined if no run follows. */
  readonly cleanup: AsyncDisposableStack | undefined;
}

/** What a run needs of its input, which has no mistakes. */
export interface CheckedInput extends PlanDraft, PlannedRun {
  readonly connections: Connections;
  /** None if another process has checked them. */
  readonly steps: readonly CheckedStep[];
  readonly stepTags: readonly string[];
  /** Only in a run with diffs. */
  readonly secretFiles: SecretFiles | undefined;
  /** The hosts of the plays and of the lock. */
  readonly contacted: ReadonlySet<InventoryHost>;
}

/**
 * Checks the plays against the inventory.
 * @throws PlayError `input` with all mistakes, also those that were found earlier
 */
export async function checkInput(
  { playbook, options, mistakes, warnings, isChecked, purpose, reorder }: RunInput,
  { inspect }: Pick<Pass, 'inspect'>,
): Promise<CheckedInput> {
  const isList = purpose === 'hosts' || purpose === 'tasks';
  const { inventory, extraVars: extra = noExtraVars } = options;
  const warn = warnings.add;
  const { plays, locked } = draftPlan(playbook, {
    inventory,
    extra,
    selection: options,
    warn,
    mistakes,
    reorder,
  });
  const run = { playbook, plays, options };
  if (options.basis) mistakes.attempt(() => rejectUnsupported(plays, 'plan'));
  const ofRun = isList ? new Mistakes() : mistakes;
  const tags = new TagBook(options);
  const secretFiles = options.diff ? new SecretFiles() : undefined;
  const staging = { options, tags, secretFiles };
  const steps = isChecked
    ? []
    : await checkSteps(plays, staging, { mistakes: ofRun, warn, purpose, inspect }).catch(
        (thrown: unknown) => {
          ofRun.add(thrown);
          return [];
        },
      );
  const stepTags = tags.known;
  // Only with right variables are the tasks known, and so their tags.
  if (!isChecked && !mistakes.error && !ofRun.error) checkTags(run, steps, tags, { mistakes, warn });
  const connections = mistakes.attempt(() => connectionsOf(playbook, options));
  if (connections === undefined) throw mistakes.error;
  const hostsOf = ({ hosts, play }: PlannedPlay) =>
    externalPlayOf(play)
      ? hosts.filter((host) => inventory.hosts.has(host.name) && !needsPlayVars(host, connections))
      : hosts;
  const contacted = new Set([...plays.flatMap(hostsOf), ...locked]);
  for (const host of isChecked ? [] : contacted) {
    const route = ofRun.attempt(() => connections.route(host));
    for (const text of route?.warnings ?? []) warnings.add(text, 'connection-setting', host.name);
  }
  const checkBecome = (host: InventoryHost, play: boolean | string | undefined) =>
    ofRun.attempt(() => becomeUser(host, play, { options, connections }));
  for (const { hosts, play } of isChecked ? [] : plays)
    for (const host of externalPlayOf(play) ? [] : hosts) checkBecome(host, play.become);
  for (const host of isChecked ? [] : locked) checkBecome(host, true);
  mistakes.refuse();
  if (options.skipTags?.length)
    await (await import('./steps/skipped-tags.ts')).watchSkippedTags(run, steps, tags, purpose, warn);
  for (const { what, where, why } of ofRun.error ? errorsIn(ofRun.error) : [])
    warn(
      `a run would be rejected: ${[filePlace(where), what, why].filter(Boolean).join(': ')}`,
      'invalid-for-run',
    );
  return { ...run, locked, connections, contacted, steps, secretFiles, stepTags };
}

/** Whether a connection variable has a template that only the program of a play may be able to evaluate. */
function needsPlayVars(host: InventoryHost, connections: Connections): boolean {
  try {
    connections.route(host);
    return false;
  } catch (thrown) {
    return isTemplateRefusal(thrown);
  }
}

/** The connection types of a run, with its defaults. */
export function connectionsOf(playbook: Playbook, options: RunOptions): Connections {
  return new Connections(
    [...builtinConnections, ...(playbook.connections ?? []), ...(options.connections ?? [])],
    {
      user: options.user,
      privateKeyFile: options.privateKeyFile,
      password: options.password,
      designOnly: options.designOnly || options.syntaxCheck,
      hostKeyChecking: options.acceptNew ? 'accept-new' : undefined,
    },
  );
}

/** The checked input of a run. */
export interface PreparedRun extends CheckedInput {
  readonly extra: ExtraVars;
  readonly warnings: Warnings;
}
