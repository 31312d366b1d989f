// The one rule for the plan of another ts-play: it applies if the playbook, the hosts and the changes are the same. Each hash that
// means the same as today's is taken over into today's prediction. What is left is compared as for every plan.
import { isHandlerTask } from '../../model/handler.ts';
import type { Basis, RunEvent } from '../../model/results/events.ts';
import type { RecordedRun } from '../../model/results/recorded-run.ts';
import type { Change, Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import type { TaskEvent } from '../../report/state.ts';
import type { RunOptions } from '../../run/options.ts';
import { applyOf, basisOfChange, hashOf, keyedHash, type PredictedChange } from '../../run/predict/basis.ts';
import { OMIT } from '../../run/prepare/steps/omissions.ts';
import { shownTitle } from '../../run/schedule/task-events.ts';
import { isMaskOf } from '../../util/secrets/masked-diff.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';
import { someOf } from '../../util/text/some-of.ts';
import { isSameTask, isUncertain, predictedBy } from '../compare.ts';
import { isAddedAfter, isDroppedAfter } from './added-tasks.ts';
import { buildHash, hasOtherVariables } from './origin.ts';
import { hasUncertainQuoting } from './quoting.ts';
import { isScriptComparable, scriptHashes } from './script-hashes.ts';
import { stateHashes } from './state.ts';
import { wantOf } from './want.ts';

/** So many tasks are named in the warning. */
const MOST_NAMED = 20;

/** Makes the plan of another ts-play comparable, for one apply. */
export class OtherVersion {
  readonly #planned: readonly RunEvent[];
  readonly #version: number;
  readonly #program: string;
  readonly #key: string | undefined;
  /** Only if that is known. */
  readonly #hasOtherVariables: boolean;
  /** The titles of the tasks that could not be compared in full. */
  readonly #uncompared = new Set<string>();
  /** The titles of the tasks whose values may have other quotes than in the plan. */
  readonly #requoted = new Set<string>();
  /** The titles of the tasks that are newer than the plan. */
  readonly #added = new Set<string>();
  /** Versions mask the diffs of these tasks differently, so only the hashes of their texts are compared. */
  readonly #secretTemplates: Named[] = [];

  /** Undefined for a plan of this ts-play. */
  static of(plan: RecordedRun, options: RunOptions): OtherVersion | undefined {
    return plan.start.build === buildHash() ? undefined : new OtherVersion(plan, options);
  }

  private constructor({ start, events }: RecordedRun, options: RunOptions) {
    const { basisVersion = 1 } = start;
    this.#planned = events.map(({ event }) => event);
    this.#version = basisVersion;
    this.#program = start.program;
    this.#key = options.hashKey?.();
    this.#hasOtherVariables = hasOtherVariables(start, options);
  }

  /** For people. */
  get name(): string {
    return this.#version < 3 ? 'an earlier ts-play' : 'another version of ts-play';
  }

  /** Names what the predictions so far could not compare. */
  get warnings(): readonly string[] {
    const named = (titles: ReadonlySet<string>) =>
      someOf(
        [...titles].map((title) => `"${title}"`),
        MOST_NAMED,
      );
    return [
      this.#added.size > 0 &&
        /* verbatim */ `these tasks are skipped, because ts-play ${this.#program} made the plan and did not have them: ${named(this.#added)}. The next run or plan includes them`,
      this.#requoted.size > 0 &&
        `${this.name} made the plan and had other rules for quoting the values of sh, so these scripts may differ from the planned scripts: ${named(this.#requoted)}. To compare them exactly, make a new plan`,
      this.#uncompared.size > 0 &&
        `the plan is from ${this.name}, so details that it does not record for these changes are not compared, such as the mode of a new file, or a secret: ${named(this.#uncompared)}. If variables or source files have changed since, make a new plan`,
    ].filter((warning) => warning !== false);
  }

  /** Options that skip the tasks that are newer than the plan, because nobody has reviewed their changes. */
  withoutAddedTasks(options: RunOptions): RunOptions {
    const omit = (role: string, task: Task) => {
      if (!isAddedAfter(this.#program, role, task)) return undefined;
      this.#added.add(task.title);
      return 'the task is newer than the plan';
    };
    return Object.assign({ [OMIT]: omit }, options);
  }

  /** The option `basisOf` for one run in check mode. */
  basisOf(): (change: PredictedChange) => Basis {
    const take = taker(
      this.#planned.filter((event) => event.type === 'task' && event.status !== 'unknown' && event.basis),
    );
    return (change) => {
      const { play, role, host, task, basis } = change;
      const named = { play, role, host: host.name, task: shownTitle(task) };
      if (change.assessment.changes.some(({ text }) => text?.isMasked)) this.#secretTemplates.push(named);
      const was = take(named)?.basis;
      return was ? this.#comparable(was.secrets ? change : this.#withoutPlainSecrets(change), was) : basis;
    };
  }

  /**
   * For one run in check mode: gives a task the change of the plan if today's prediction is unknown, as for a program that an
   * earlier task installs. The apply still allows it only that change.
   */
  orPlanned(): (event: RunEvent) => RunEvent {
    const take = taker(this.#planned);
    return (event) => {
      if (event.type !== 'task' || event.status === 'skipped' || (event.status === 'ok' && !event.dependsOn))
        return event;
      const was = take(event);
      if (event.status !== 'unknown' || was?.status !== 'would change' || this.#hasOtherVariables)
        return event;
      this.#uncompared.add(event.task);
      return { ...was, id: event.id, task: event.task };
    };
  }

  /** The events of the plan, in the words of today's prediction wherever they mean the same. */
  events(now: readonly RunEvent[]): readonly RunEvent[] {
    const take = taker(now);
    const takeDoubted = taker(now.filter((event) => event.type === 'task' && isDoubted(event)));
    return this.#planned.flatMap((event) => {
      if (event.type !== 'task' || event.status === 'skipped') return event;
      // That version did not know that a package or a script may change the answer.
      if (event.status === 'ok' && !event.dependsOn) return takeDoubted(event) ?? event;
      const today = take(event);
      // The task matched the host, so a difference now is not in the plan. Version 0.2.0 called such a task unknown.
      if (event.status === 'ok' || event.reason?.startsWith('nothing differs now'))
        return today && isUncertain(today) ? today : [];
      // The plan allows any change here, and this ts-play may predict more.
      if (event.status === 'unknown' && today?.status !== 'failed') return today ?? [];
      if (today === undefined) return isDroppedAfter(this.#program, event, this.#planned) ? [] : event;
      // Today's diffs may hide more secrets. Before 0.2.0, an edit with a string of an encrypted file had no diff.
      // Before 0.4.0, neither had a file that `pruned` deletes.
      const isDeleted = today.changes.every(({ what, to }) => what === 'file' && to === 'absent');
      const wasHidden =
        event.diff === undefined && (isDeleted || Boolean(event.basis?.secrets && today.basis?.secrets));
      const isRemasked = this.#secretTemplates.some(
        (task) => task.host === today.host && isSameTask(task, today),
      );
      const diff =
        wasHidden || isRemasked || isMaskOf(event.diff ?? '', today.diff ?? '') ? today.diff : event.diff;
      const changes = event.changes.map((was, at) => asNamedToday(was, today.changes[at]));
      // What a change removes or reaches on its way follows from the host's state, too.
      const removed = today.changes
        .slice(changes.length)
        .filter(({ what, to }) => to === 'removed' || what === 'line' || what === 'contents');
      return { ...event, task: today.task, diff, changes: [...changes, ...removed] };
    });
  }

  /** Before 0.2.0, a change was hashed without a key if its only secrets were ordinary strings. */
  #withoutPlainSecrets(change: PredictedChange): PredictedChange {
    const apply = applyOf(change.assessment);
    if (!apply?.hasPlainSecrets) return change;
    const assessment = { ...change.assessment, apply: () => ({ ...apply, hasPlainSecrets: false }) };
    return { ...change, assessment, basis: basisOfChange(assessment, change, () => this.#key) };
  }

  #comparable(change: PredictedChange, was: Basis): Basis {
    const { basis: is, task, assessment } = change;
    const key = this.#key;
    const choose = (isSame: boolean, part: 'state' | 'script') => (isSame ? was : is)[part];
    const isState = (wanted: string | undefined, seal = (hash: string) => hash) => {
      for (const hash of stateHashes(assessment.state)) if (seal(hash) === wanted) return true;
      return false;
    };
    // A change with secrets has no state without the key. That of a handler says only that it is pending.
    const hasNoState = was.state === hashOf(undefined) || isHandlerTask(task);
    const open = {
      address: is.address,
      state: choose(hasNoState || isState(was.state), 'state'),
      script: choose(this.#isScript(change, was), 'script'),
    };
    if (!is.secrets) return open;
    if (this.#version === 1) {
      this.#uncompared.add(withoutSecrets(task.title));
      return open;
    }
    const { secrets } = was;
    if (key === undefined || !secrets || secrets.key !== is.secrets.key)
      return { ...open, secrets: is.secrets };
    const { state } = isState(secrets.state, (hash) => keyedHash(key, hash)) ? secrets : is.secrets;
    const { script } = this.#isScript(change, was, key) ? secrets : is.secrets;
    return { ...open, secrets: { ...secrets, ...(state && { state }), ...(script && { script }) } };
  }

  /** Whether the script may mean what that of the plan did. @param key to compare the values of secrets, too */
  #isScript(change: PredictedChange, was: Basis, key?: string): boolean {
    const { basis: is, task } = change;
    const scriptOf = ({ script, secrets }: Basis) => (key === undefined ? script : (secrets?.script ?? ''));
    if (scriptOf(is) === scriptOf(was)) return true;
    if (this.#version < 3) {
      if (hasUncertainQuoting(change, this.#version)) this.#requoted.add(withoutSecrets(task.title));
      if (scriptHashes(change, this.#version, key).includes(scriptOf(was))) return true;
      // The rest of the script is the same, so a secret has changed.
      if (key !== undefined && scriptHashes(change, this.#version).includes(was.script)) return false;
      if (isScriptComparable(change, this.#version)) return false;
    } else if (is.secrets && key === undefined) {
      // The call with the key decides.
      if (is.secrets.key !== undefined && is.secrets.key === was.secrets?.key) return true;
    } else {
      const { hash, rendered, isComplete } = wantOf(change, key);
      if (hash !== was.want && wantOf(change, key, true).hash !== was.want) return false;
      if (was.rendered !== undefined && was.rendered !== rendered) return false;
      if (was.rendered === undefined && hasUncertainQuoting(change, this.#version)) {
        // ts-play adds almost no code to these tasks, so the quoting is what differs.
        if (hasTrait(task, 'runsScript')) return false;
        this.#requoted.add(withoutSecrets(task.title));
      }
      if (isComplete) return true;
    }
    if (this.#hasOtherVariables) return false;
    this.#uncompared.add(withoutSecrets(task.title));
    return true;
  }
}

/** Whether the task differs only if an earlier package or script makes it. So does a handler that only such tasks notify. */
function isDoubted({ status, reason = '', dependsOn }: TaskEvent): boolean {
  return status === 'ok' ? dependsOn !== undefined : status === 'unknown' && reason.startsWith('it runs if ');
}

/** Today's change may name what it replaces, where the plan does not, or mask more. That follows from the host's state, which is compared. */
function asNamedToday(was: Change, is: Change | undefined): Change {
  const isVague =
    was.from === undefined ||
    // Before 0.2.2, a merging archive did not name its previous version.
    (was.what === 'archive' && was.from === 'absent') ||
    /^(?:present|number \d+)$/.test(was.from) ||
    isMaskOf(was.from, is?.from ?? '') ||
    isMaskOf(is?.from ?? '', was.from);
  // Before 0.2.3, `replace` did not name its new lines, and all lines of a template with a secret were masked everywhere.
  const isUnnamed =
    was.what === 'content' ? was.to === undefined : was.what === 'line' && was.to === 'removed';
  // In 0.4.0, a rolling release of `compose` had other words.
  const goal = was.to?.replace(/^replaced without an outage:/, 'replaced beside the old containers:');
  const hasSameGoal = isUnnamed || isMaskOf(is?.to ?? '', goal ?? '');
  return isVague && is?.what === was.what && hasSameGoal ? is : was;
}

type Named = Pick<TaskEvent, 'play' | 'role' | 'host' | 'task'>;

/** Returns a function that finds the predicted change of a task in these events, each one once. */
function taker(events: readonly RunEvent[]): (wanted: Named) => TaskEvent | undefined {
  const hosts = new Map([...predictedBy(events)].map(([host, tasks]) => [host, [...tasks]]));
  return ({ play, role, host, task }) => {
    const left = hosts.get(host) ?? [];
    const at = left.findIndex(
      (each) => each.play === play && each.role === role && isSameTitle(each.task, task),
    );
    return at < 0 ? undefined : left.splice(at, 1)[0];
  };
}

/** Either may hide more secrets, and the title of a command has its quotes. */
function isSameTitle(one: string, other: string): boolean {
  const bare = (title: string) => withoutSecrets(title).replaceAll(/['"\\]/g, '');
  return isMaskOf(bare(one), bare(other)) || isMaskOf(bare(other), bare(one));
}
