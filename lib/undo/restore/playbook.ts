import type { Fact } from '../../model/fact.ts';
import { playSteps } from '../../model/operation.ts';
import type { Play, Playbook } from '../../model/play.ts';
import type { StepContext } from '../../model/step.ts';
import type { Change } from '../../model/task.ts';
import { PlayError } from '../../util/errors.ts';
import type { StoredRun } from '../store/format.ts';
import { type Plan, planOf } from './plan.ts';
import { nowFact, type Recorded, recordedFact, type Store, storeFact } from './read.ts';
import { tasksOf } from './tasks.ts';

/** What undo would do on one host. */
export interface UndoProposal {
  readonly host: string;
  /** The name of the run's records, its playbook, who has started it, and when. */
  readonly run: Readonly<Record<'id' | 'playbook' | 'who' | 'since', string>>;
  /** In the order in which they are made. */
  readonly changes: readonly Change[];
  /** The names of the handlers that run afterwards. */
  readonly handlers: readonly string[];
  /** What has changed since the run, and stays as it is. */
  readonly refused: readonly string[];
  /** What can't be taken back, such as commands and packages. */
  readonly lost: readonly string[];
}

/** Which run to take back, and how. */
export interface UndoOptions {
  /** The name of its records, as in the event `applying`. Default: the newest run that the hosts have recorded. */
  readonly id?: string | undefined;
  /** The folder of the records on the hosts, if the run had another one in its option `undo`. */
  readonly store?: string | undefined;
  /**
   * Also take back a run without the gates or the lock of its playbook, unless that has a role of ts-play; and take back things
   * that belong to a file without a copy, or may replace it. What has changed since the run stays.
   */
  readonly force?: boolean | undefined;
  /** Called before the first change, but not in check mode. If the result is false, nothing is changed. */
  readonly approve?: ((proposals: readonly UndoProposal[]) => boolean | Promise<boolean>) | undefined;
}

/** The hosts on which a run has changed something as one user. */
export type Target = Pick<Play, 'hosts' | 'become'>;

type Context = Pick<StepContext<unknown>, 'query' | 'warn' | 'check'> & {
  readonly hosts: readonly { readonly name: string }[];
};

/** One play for each target. */
export function undoPlays(targets: readonly Target[], options: UndoOptions): Playbook {
  const plays = targets.map(
    (target, i): Play => ({
      name: i === 0 ? 'undo' : `undo ${i + 1}`,
      ...target,
      roles: [
        playSteps('undo', [
          async (context) => {
            const plans = await approved(context, options);
            return ({ name }) => {
              const own = plans.get(name);
              return own ? tasksOf(own.recorded, own.plan, context.check) : [];
            };
          },
        ]),
      ],
    }),
  );
  return { name: 'undo', plays };
}

type Plans = ReadonlyMap<string, { readonly recorded: Recorded; readonly plan: Plan }>;

async function approved(
  context: Context,
  { id, store, approve, force = false }: UndoOptions,
): Promise<Plans> {
  const usual = process.env['TS_PLAY_UNDO']?.match(/^\/.+/)?.[0];
  const stores = await context.query(context.hosts, storeFact(store ?? usual));
  if (stores.size === 0) return new Map();
  const run = chosen(stores, id);
  if (run.guard !== undefined && !(force && run.isOwnGuard))
    throw new PlayError({
      kind: 'failed',
      what: `undo refuses this run of ${run.playbook}, and has changed nothing`,
      why: `the playbook protects its changes with ${run.guard}; undo would change all hosts at once, without that`,
      next: `restore the old variables, and run the playbook again${run.isOwnGuard ? '; or add --force, and --limit for one host at a time' : ''}`,
    });
  if (run.guard !== undefined) context.warn(`undo does without ${run.guard} of ${run.playbook}`);
  const has = (each: Store) => each.runs.find((one) => one.id === run.id);
  if (id !== undefined)
    for (const [host, each] of stores)
      if (!has(each))
        context.warn(`${host} has no records of this run: they have expired, or were never written`);
  const records = await ofEach(context, stores, (each) => {
    const own = has(each);
    return own && recordedFact(each.folder, own, force);
  });
  const read = async (): Promise<Plans> => {
    const now = await ofEach(context, records, nowFact);
    return new Map(
      [...records].flatMap(([host, recorded]) => {
        const state = now.get(host);
        return state ? [[host, { recorded, plan: planOf(recorded, state) }] as const] : [];
      }),
    );
  };
  let plans = await read();
  const proposals = [...plans].map(([host, { plan }]) => proposalOf(host, run, plan));
  if (approve && !context.check && proposals.some(({ changes }) => changes.length > 0)) {
    if (!(await approve(proposals))) return new Map();
    // A person may have thought for long.
    plans = await read();
  }
  for (const [host, { plan }] of plans) {
    for (const text of plan.lost) context.warn(`${host}: undo can't take back ${text}`);
    if (context.check) for (const text of plan.refused) context.warn(`${host}: undo would refuse ${text}`);
  }
  return plans;
}

/** Reads a fact of its own from each host. */
async function ofEach<Given, Found>(
  { query }: Context,
  given: ReadonlyMap<string, Given>,
  factOf: (each: Given) => Fact<Found> | undefined,
): Promise<ReadonlyMap<string, Found>> {
  const asked = [...given].map(async ([name, each]) => {
    const fact = factOf(each);
    return fact ? [...(await query([{ name }], fact))] : [];
  });
  return new Map((await Promise.all(asked)).flat());
}

function chosen(stores: ReadonlyMap<string, Store>, id: string | undefined): StoredRun {
  const all = [...stores.values()].flatMap(({ runs }) => runs).sort((a, b) => (a.since < b.since ? 1 : -1));
  const run = all.find((each) => id === undefined || each.id === id);
  if (run) return run;
  const known = new Set(all.map((each) => `${each.id}: ${each.playbook} by ${each.who} at ${each.since}`));
  throw new PlayError({
    kind: 'failed',
    what:
      id === undefined ? 'the hosts have no records of a run' : `the hosts have no records of the run ${id}`,
    why: known.size > 0 ? `they have:\n${[...known].join('\n')}` : 'records expire, and can be switched off',
    next: [...stores.values()].some(({ hasRoots }) => hasRoots) ? 'root has records: add -b' : undefined,
  });
}

function proposalOf(host: string, run: StoredRun, { parts, refused, lost }: Plan): UndoProposal {
  const active = parts.filter(({ paths, values }) => paths.length + values.length > 0);
  return {
    host,
    run: { id: run.id, playbook: run.playbook, who: run.who, since: run.since },
    changes: active.flatMap(({ paths, values }) => [...paths, ...values]).map(({ change }) => change),
    handlers: [...new Set(active.flatMap(({ handlers }) => handlers.map(({ name }) => name)))],
    refused,
    lost,
  };
}
