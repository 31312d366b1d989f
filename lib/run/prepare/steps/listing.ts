import type { Warn } from '../../../inventory/patterns/patterns.ts';
import { isTemplateRefusal } from '../../../inventory/vars/evaluation.ts';
import { type ForeignPlay, foreignPlayOf } from '../../../model/foreign.ts';
import { isHandlerTask } from '../../../model/handler.ts';
import { asInputError, messageOf, PlayError } from '../../../util/errors.ts';
import { groupAdjacent } from '../../../util/group-adjacent.ts';
import { withoutSecrets } from '../../../util/secrets/redact.ts';
import type { PlannedRun } from '../plan.ts';
import { watchHost } from '../slips/watch.ts';
import { layOutOffline } from './offline-layout.ts';
import { type Stage, stagesOf } from './stage.ts';

/** A play, with what is known of it before a run. */
export interface ListedPlay {
  readonly name: string;
  readonly pattern: string;
  /** The hosts within the limit, in order. */
  readonly hosts: readonly string[];
  /**
   * The play's own tasks are the role `tasks`. `tasks` has titles, and `null` in place of those that depend on facts of
   * the hosts.
   */
  readonly roles: readonly {
    readonly name: string;
    readonly tasks: readonly (string | null)[];
    /** The same tasks by step. Only if a step of the role has a name. */
    readonly steps?: readonly { readonly name?: string; readonly tasks: readonly (string | null)[] }[];
  }[];
}

/**
 * Calls the functions that return tasks.
 * @param warn with it, a function that fails without a variable is called again, with `{{ NAME }}` as the value
 * @throws PlayError `input` if that of a play throws: it would stop a run half-way
 */
export function listPlays({ plays, options }: PlannedRun, warn?: Warn): Promise<readonly ListedPlay[]> {
  return Promise.all(
    plays.map(async (play) => {
      const foreign = foreignPlayOf(play.play);
      const roles = foreign ? [...foreignRoles(foreign)] : [];
      let steps: { readonly name?: string; readonly tasks: readonly (string | null)[] }[] = [];
      for (const stage of stagesOf(play, { options })) {
        const titles = await titlesOf(stage, warn);
        steps.push({ ...(stage.name && { name: withoutSecrets(stage.name) }), tasks: titles });
        if (!stage.last) continue;
        const tasks = steps.flatMap((each) => each.tasks);
        roles.push({ name: stage.role, tasks, ...(steps.some(({ name }) => name) && { steps }) });
        steps = [];
      }
      return { name: play.name, pattern: play.play.hosts, hosts: play.hosts.map(({ name }) => name), roles };
    }),
  );
}

/** In the order of the run, so the play's own tasks can appear before and after its roles. */
function foreignRoles({ roles, tasks }: ForeignPlay): ListedPlay['roles'] {
  const roleOf = ({ role }: ForeignPlay['tasks'][number]) => roles[role ?? roles.length] ?? 'tasks';
  return groupAdjacent(tasks, roleOf).map((own) => ({
    name: roleOf(own[0]),
    tasks: own.map(({ title }) => withoutSecrets(title)),
  }));
}

/** Each title once. Handlers are left out, because they run only after a change. */
async function titlesOf(stage: Stage, warn?: Warn): Promise<readonly (string | null)[]> {
  try {
    const titles = new Set<string>();
    const { needsFacts } = await layOutOffline(stage, (task) => {
      if (stage.selected(task) && !isHandlerTask(task)) titles.add(task.title);
    });
    return [...new Set([...titles].map((title) => withoutSecrets(title))), ...(needsFacts ? [null] : [])];
  } catch (thrown) {
    if (stage.use) return [null];
    const error = asInputError(thrown);
    if (warn === undefined) throw error;
    const reasons = new Set<string>();
    const titles = await titlesOf(withNames(stage, reasons)).catch((again: unknown) => {
      // No variable is the cause.
      if (reasons.size === 0 || messageOf(again) === messageOf(error)) throw error;
      return [];
    });
    warn(`the play "${stage.planned.name}" may have other tasks in a run: ${[...reasons].join('; ')}`);
    return titles;
  }
}

/** The stage with `{{ NAME }}` for each variable that is not set, and without the hosts whose templates need one. */
function withNames(stage: Stage, reasons: Set<string>): Stage {
  const named = (path: string) => {
    reasons.add(`${path} is not set`);
    return `{{ ${path} }}`;
  };
  return {
    ...stage,
    layOut(host, layout, first) {
      try {
        return stage.layOut(host, (view) => layout(watchHost(view, named)), first);
      } catch (thrown) {
        if (!(thrown instanceof PlayError && isTemplateRefusal(thrown))) throw thrown;
        reasons.add(thrown.what);
        return [];
      }
    },
  };
}
