import type { InventoryHost, Vars } from '../../../inventory/inventory.ts';
import type { ExtraVars } from '../../../inventory/vars/extra-vars.ts';
import type { BranchPart } from '../../../model/flow/branch.ts';
import { withHandlers } from '../../../model/handler.ts';
import type { CheckedVars } from '../../../model/host-view.ts';
import type { Play } from '../../../model/play.ts';
import type { Layout, StepContext } from '../../../model/step.ts';
import type { Task } from '../../../model/task.ts';
import type { RunOptions } from '../../options.ts';
import type { SecretFiles } from '../../schedule/hosts/secret-files.ts';
import type { PlannedPlay } from '../plan.ts';
import { taskVars } from '../vars/play-vars.ts';
import { asLayout, asTasks } from '../well-formed.ts';
import type { TagBook } from './tag-book.ts';

/** One step of a role in a play, or the play's own tasks. */
export interface Stage {
  readonly role: string;
  /** The branches of `parallel` that contain its role. */
  readonly branches?: readonly BranchPart[] | undefined;
  /** Whether it is the last step of its role. */
  readonly last: boolean;
  /** Whether the step looks at the hosts before it returns their tasks. */
  readonly hasContext: boolean;
  /** Whether its role applies to the host. The other hosts have no tasks. */
  includes(host: InventoryHost): boolean;
  vars(host: InventoryHost): CheckedVars;
  /** @throws PlayError `failed` if the step doesn't return a function */
  step(context: StepContext<CheckedVars>): Promise<Layout<CheckedVars>>;
  /** A host's tasks, followed by the handlers that they notify. Tasks with `once` only if `host` is `first`. */
  layOut(host: InventoryHost, layout: Layout<CheckedVars>, first: string | undefined): readonly Task[];
  /** False for a task that the tags exclude. */
  readonly selected: (task: Task) => boolean;
}

/** What the steps of a play need of their run. */
interface Staging {
  readonly options: RunOptions;
  readonly extra: ExtraVars;
  readonly tags: TagBook;
  readonly secretFiles?: SecretFiles | undefined;
}

/** All steps of a play's roles, in order, and then the play's own tasks. */
export function stagesOf(
  { name: playName, play, roles, hosts, views }: PlannedPlay,
  { options, extra, tags, secretFiles }: Staging,
): readonly Stage[] {
  const { drift = false } = options;
  const stages = roles.flatMap(({ use, vars }) =>
    use.steps.map((step, index) =>
      stageOf({
        role: use.name,
        branches: use.branches,
        secretFiles,
        drift,
        views,
        title: `step ${index + 1} of role ${use.name} in play "${playName}"`,
        last: index === use.steps.length - 1,
        includes: (host) => vars.has(host.name),
        vars: (host) => vars.get(host.name) ?? {},
        step,
        hasContext: step.length > 0,
        selected: tags.selectedBy([...(play.tags ?? []), ...use.tags]),
      }),
    ),
  );
  const { tasks } = play;
  // With `--role`, the play's own tasks don't run.
  if (tasks === undefined || (options.roles ?? []).length > 0) return stages;
  const varsOf = (name: string) => {
    const host = hosts.find((each) => each.name === name);
    return host === undefined ? {} : taskVars(play, host, extra);
  };
  const layout: Layout<CheckedVars> = (host) =>
    typeof tasks === 'function' ? tasks({ ...host, vars: varsOf(host.name) as Vars }) : tasks;
  const own = stageOf({
    role: 'tasks',
    secretFiles,
    play: playName,
    drift,
    views,
    title: `tasks of play "${playName}"`,
    last: true,
    includes: () => true,
    vars: () => ({}),
    step: () => layout,
    hasContext: false,
    selected: tags.selectedBy(play.tags ?? []),
  });
  return [...stages, own];
}

/** Groups the steps between which hosts don't wait for each other. */
export function joined(
  stages: readonly Stage[],
  strategy: Play['strategy'] = 'linear',
): readonly (readonly Stage[])[] {
  const groups: Stage[][] = [];
  for (const stage of stages) {
    const last = groups.at(-1);
    if (last !== undefined && strategy === 'free' && !stage.hasContext) last.push(stage);
    else groups.push([stage]);
  }
  return groups;
}

interface Source extends Omit<Stage, 'step' | 'layOut'> {
  /** For a play's own tasks: its name. */
  readonly play?: string;
  /** The name for errors. */
  readonly title: string;
  readonly views: PlannedPlay['views'];
  /** Leave out tasks that run every time. */
  readonly drift: boolean;
  readonly secretFiles: Staging['secretFiles'];
  step(context: StepContext<CheckedVars>): unknown;
}

function stageOf({ title, play, step, views, drift, secretFiles, ...rest }: Source): Stage {
  return {
    ...rest,
    step: async (context) => (context.hosts.length === 0 ? () => [] : asLayout(await step(context), title)),
    layOut(host, layout, first) {
      if (!rest.includes(host)) return [];
      const tasks = asTasks(layout(views.withVars(host, rest.vars(host))), title);
      secretFiles?.add(tasks);
      return withHandlers(
        rest.role,
        tasks.filter((task) => (!task.options.once || host.name === first) && !(drift && task.always)),
        play,
      );
    },
  };
}
