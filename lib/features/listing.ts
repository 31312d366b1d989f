import type { Warn } from '../inventory/patterns/patterns.ts';
import { isTemplateRefusal } from '../inventory/vars/evaluation.ts';
import { type ExternalPlay, externalPlayOf } from '../model/external.ts';
import type { CheckedInput } from '../run/prepare/check-input.ts';
import type { PlannedStep } from '../run/prepare/steps/planned-step.ts';
import { previewOf } from '../run/prepare/steps/preview.ts';
import type { CheckedStep } from '../run/prepare/steps/step-check.ts';
import { asInputError, messageOf, PlayError } from '../util/errors.ts';
import { groupAdjacent } from '../util/group-adjacent.ts';
import { withoutSecrets } from '../util/secrets/redact.ts';
import { watchHost } from '../variables/watch.ts';

/** A play, with what is known of it before a run. */
export interface ListedPlay {
  readonly name: string;
  readonly pattern: string;
  /** The hosts within the limit, in order. */
  readonly hosts: readonly string[];
  /**
   * The play's own tasks are the role `tasks`. `tasks` has titles, and `null` in place of the tasks that only a run
   * knows.
   */
  readonly roles: readonly {
    readonly name: string;
    readonly tasks: readonly (string | null)[];
    /** The same tasks by step. Only if a step of the role has a name. */
    readonly steps?: readonly { readonly name?: string; readonly tasks: readonly (string | null)[] }[];
  }[];
}

/**
 * Lists the tasks that the checks have seen.
 * @param warn with it, a play's function that fails without a variable is called again, with `{{ NAME }}` as the value
 * @throws PlayError `input` if that function fails for another reason
 */
export function listPlays({ plays, steps: all }: CheckedInput, warn?: Warn): Promise<readonly ListedPlay[]> {
  return Promise.all(
    plays.map(async (play) => {
      const external = externalPlayOf(play.play);
      const roles = external ? [...externalRoles(external)] : [];
      let steps: { readonly name?: string; readonly tasks: readonly (string | null)[] }[] = [];
      for (const step of all.filter(({ plannedStep }) => plannedStep.planned === play)) {
        const { plannedStep } = step;
        const titles = await titlesOf(step, warn);
        steps.push({ ...(plannedStep.name && { name: withoutSecrets(plannedStep.name) }), tasks: titles });
        if (!plannedStep.last) continue;
        const tasks = steps.flatMap((each) => each.tasks);
        roles.push({ name: plannedStep.role, tasks, ...(steps.some(({ name }) => name) && { steps }) });
        steps = [];
      }
      return { name: play.name, pattern: play.play.hosts, hosts: play.hosts.map(({ name }) => name), roles };
    }),
  );
}

/** In the order of the run, so the play's own tasks can appear before and after its roles. */
function externalRoles({ roles, tasks }: ExternalPlay): ListedPlay['roles'] {
  const roleOf = ({ role }: ExternalPlay['tasks'][number]) => roles[role ?? roles.length] ?? 'tasks';
  return groupAdjacent(tasks, roleOf).map((own) => ({
    name: roleOf(own[0]),
    tasks: own.map(({ title }) => withoutSecrets(title)),
  }));
}

async function titlesOf(step: CheckedStep, warn?: Warn): Promise<readonly (string | null)[]> {
  const { plannedStep, error } = step;
  let { titles, hasMore } = step;
  if (warn && error !== undefined && !plannedStep.use) {
    const reasons = new Set<string>();
    const again = await previewOf(withNames(plannedStep, reasons), plannedStep.planned.hosts, 'names');
    // No variable is the cause.
    if (again.error !== undefined && (reasons.size === 0 || messageOf(again.error) === messageOf(error)))
      throw asInputError(error);
    titles = new Set([...titles, ...again.titles]);
    hasMore = again.hasMore;
    warn(`the play "${plannedStep.planned.name}" may have other tasks in a run: ${[...reasons].join('; ')}`);
  }
  return [...new Set([...titles].map((title) => withoutSecrets(title))), ...(hasMore ? [null] : [])];
}

/** The planned step with `{{ NAME }}` for each variable that is not set, and without the hosts whose templates need one. */
function withNames(plannedStep: PlannedStep, reasons: Set<string>): PlannedStep {
  const named = (path: string) => {
    reasons.add(`${path} is not set`);
    return `{{ ${path} }}`;
  };
  return {
    ...plannedStep,
    layOut(host, layout, first) {
      try {
        return plannedStep.layOut(host, (view) => layout(watchHost(view, named)), first);
      } catch (thrown) {
        if (!(thrown instanceof PlayError && isTemplateRefusal(thrown))) throw thrown;
        reasons.add(thrown.what);
        return [];
      }
    },
  };
}
