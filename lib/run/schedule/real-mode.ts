import type { Fact, Reply } from '../../model/fact.ts';
import { notePrinted } from '../../model/slips/odd-texts.ts';
import type { Report } from '../../model/step.ts';
import type { Task } from '../../model/task.ts';
import { asPlayError, PlayError } from '../../util/errors.ts';
import { type Handoffs, handoffContext } from '../prepare/steps/handoffs.ts';
import type { StepMode } from '../prepare/steps/step-context.ts';
import type { Shell } from './hosts/shells.ts';

/** What the run provides to a step. */
export interface RunAccess {
  /** Whether the host belongs to the play and has not failed. */
  isInPlay(host: string): boolean;
  /** @throws PlayError `unreachable` */
  shell(host: string): Promise<Shell>;
  /** Removes a host of the play that could not be read. */
  drop(host: string, error: PlayError): void;
  readonly handoffs: Handoffs;
  warn(text: string): void;
  report(report: Report): void;
}

/** The mode for steps in a run, also in check mode: queries read the hosts, and handoffs reach later steps. */
export function realMode(access: RunAccess): StepMode {
  return {
    ...handoffContext(access.handoffs),
    warn: (text) => access.warn(text),
    report: (report) => access.report(report),
    async query(hosts, fact) {
      const answers = await Promise.all(
        hosts.map(({ name }) => answerOf(access, name, fact, access.isInPlay(name))),
      );
      return new Map(answers.filter((answer) => answer !== undefined));
    },
    async download(host, path, to) {
      return (await access.shell(host.name)).download(path, to);
    },
  };
}

/** The tasks that are not in their desired state on a host. Running them later reuses the answers. */
export async function differingTasks(
  { query }: Pick<StepMode, 'query'>,
  host: string,
  tasks: readonly Task[],
): Promise<readonly Task[]> {
  const answers = await Promise.all(
    tasks.map((task) =>
      query([{ name: host }], {
        ...task.probe,
        name: task.title,
        parse: (reply) => isDiffering(task, reply),
      }),
    ),
  );
  return tasks.filter((_, index) => answers[index]?.get(host));
}

function isDiffering(task: Task, reply: Reply): boolean {
  try {
    return task.assess(reply, []).changes.length > 0;
  } catch {
    // The task reports the error when it runs, unless an earlier task removes the cause.
    return true;
  }
}

/** @throws if the fact can't be read or parsed */
export async function readFact<T>(shell: Shell, fact: Fact<T>): Promise<T> {
  const seconds = fact.timeLimit ?? shell.lookSeconds;
  const [reply] = await shell.ask([fact], { fresh: fact.fresh ?? false, seconds });
  if (typeof reply === 'object') {
    notePrinted(reply);
    return fact.parse(reply);
  }
  const how = reply === 'died' ? 'killed the shell on the host' : `timed out after ${seconds} s`;
  throw new PlayError({ kind: 'failed', what: `reading "${fact.name}" ${how}` });
}

async function answerOf<T>(
  access: RunAccess,
  host: string,
  fact: Fact<T>,
  required: boolean,
): Promise<readonly [string, T] | undefined> {
  try {
    return [host, await readFact(await access.shell(host), fact)];
  } catch (thrown) {
    const error = asPlayError(thrown, 'failed', { host, task: fact.name });
    if (error.kind === 'aborted') throw error;
    if (required) access.drop(host, error);
    return undefined;
  }
}
