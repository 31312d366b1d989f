import {
  type Change,
  defineFact,
  defineTask,
  type Fact,
  lines,
  type Pending,
  type Resource,
  type Script,
  sh,
  type Task,
  type TaskType,
} from '../../../lib/index.ts';
import { resource, resourceNames } from '../resources.ts';

/**
 * The folder with a mark for each component that was taken out of service on a host. Any later run puts back exactly
 * these.
 */
export const OUT_FOLDER = '/var/lib/ts-play/rabbitmq/out';

/** A component between clients and broker that can be taken out of service and put back. */
export interface Component {
  /** As in `keepalived`. Letters, digits, `.`, `_`, `@` and `-`. */
  readonly id: string;
  /** For titles, as in `keepalived`. */
  readonly title: string;
  /** Prints `in` or `out`; `none` if there is nothing to take out. Read-only. */
  readonly probe: Script;
  /** Needed if the probe prints something else: converts that to one of these words. Throws if it is invalid. */
  readonly read?: (text: string) => 'in' | 'out' | 'none';
  /** The resources of other task types that want the same thing to be out of service. */
  readonly resources?: readonly Resource[];
  /** Only in check mode: why it may be in service when its cycle comes, although it is not now. */
  readonly mayReturn?: string | undefined;
  /** Keeps it out of service after a reboot. With this script, a component that is already out is marked too. */
  readonly persist?: Script;
  readonly remove: Script;
  /** Must also succeed if it is already back. */
  readonly restore: Script;
}

interface ServiceState {
  readonly state: string;
  /** An earlier run has taken it out and not put it back yet. */
  readonly marked: boolean;
}

export const markOf = ({ id }: Pick<Component, 'id'>): string => `${OUT_FOLDER}/${id}`;
const nameOf = ({ id }: Component) => `out of service: ${id}`;

/** A component that consists only of its mark. @param onChange runs when the mark is written or removed */
export function recordOf(id: string, title: string, onChange: Script = sh`:`): Component {
  const probe = sh`if [ -e ${markOf({ id })} ]; then echo out; else echo in; fi`;
  return { id, title, probe, remove: onChange, restore: onChange };
}

function serviceState(component: Component): Fact<ServiceState> {
  return defineFact({
    name: component.title,
    script: sh`if [ -e ${markOf(component)} ]; then echo marked; fi
${component.probe}`,
    parse({ stdout }) {
      const marked = /^marked(\n|$)/.test(stdout);
      const text = stdout.replace(/^marked(\n|$)/, '');
      return { state: component.read === undefined ? lastLine(text) : component.read(text), marked };
    },
  });
}

function lastLine(text: string): string {
  const trimmed = text.trim();
  return trimmed.slice(trimmed.lastIndexOf('\n') + 1).trim();
}

/** How the log names taking a component out of service, and returning it. */
function labelsOf({ id, title }: Component): readonly [string, string] {
  if (id.startsWith('server-')) return [`drain ${title}`, `undrain ${title}`];
  if (id.endsWith('maintenance')) return ['drain the broker', 'undrain the broker'];
  return [`stop ${title}`, `start ${title}`];
}

export const takenOutType: TaskType<Component, ServiceState> = {
  name: 'taken-out',
  title: ({ title }) => `take out ${title}`,
  label: (component) => labelsOf(component)[0],
  logStyle: { isSelfExplanatory: true },
  // The name is not shared with the task that puts it back later, so that the two don't conflict.
  resources: (component) => [...(component.resources ?? []), resource(nameOf(component), 'yes')],
  validate({ id }) {
    if (!/^[A-Za-z0-9._@-]+$/.test(id)) throw new Error(`"${id}" is not a valid file name`);
  },
  fact: serviceState,
  // What someone else took out stays out, and is not put back.
  diff({ state, marked }, { mayReturn, persist }): readonly Change[] {
    if (state === 'in') return [{ what: 'state', from: 'in service', to: 'out' }];
    if (persist && !marked) return [{ what: 'state', from: 'out', to: 'drained' }];
    if (mayReturn !== undefined) throw new Error(mayReturn);
    return [];
  },
  apply: (component, _changes, { state }) =>
    lines(
      sh`mkdir -p ${OUT_FOLDER}`,
      sh`: >${markOf(component)}`,
      component.persist,
      state === 'in' && component.remove,
    ),
};

/** Whether one of the tasks that check mode did not apply takes the component out. */
export function isTakenOutBy(pending: readonly Pending[], component: Component): boolean {
  return pending.some((each) => resourceNames(each, 'yes').includes(nameOf(component)));
}

/** Returns a component to service, and removes its mark. */
export const returnScript = (component: Component): Script =>
  lines(component.restore, sh`rm -f ${markOf(component)}`);

export const putBackType: TaskType<Component, ServiceState> = {
  name: 'put-back',
  title: ({ title }) => `put back ${title}`,
  label: (component) => labelsOf(component)[1],
  logStyle: { isSelfExplanatory: true },
  fact: serviceState,
  diff({ marked }, component, pending: readonly Pending[]): readonly Change[] {
    return marked || isTakenOutBy(pending, component)
      ? [{ what: 'state', from: 'out', to: 'in service' }]
      : [];
  },
  apply: returnScript,
};

/** Takes a component out of service. The mark is written first. */
export const takeOut = defineTask(takenOutType);

/** Puts a component back into service if a run of ts-play took it out. */
export const putBack = defineTask(putBackType);

/** Marks a task that only writes or removes a record of ts-play. Text output lists it only with `-v`. */
export function bookkeeping(task: Task): Task {
  return { ...task, isAuxiliary: true };
}
