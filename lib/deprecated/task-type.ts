import { defineTask as defineFactTask } from '../model/define-task.ts';
import type { Fact, Joint, Reply } from '../model/fact.ts';
import type { TaskType as FactTaskType, GivenTaskOptions, Task } from '../model/task.ts';
import type { Script } from '../util/sh.ts';

/**
 * A task type that reads its state with `probe` and `parse`.
 * @deprecated Return the script, the parser and the joint from `fact`: see {@link FactTaskType}.
 */
export type ProbeTaskType<Want, State> = Omit<FactTaskType<Want, State>, 'fact'> & {
  /** The script that reads the state. */
  probe(want: Want): Script;
  /** How the probe is read together with others of its kind. */
  joint?(want: Want): Joint | undefined;
  /** Parses the output of the probe. */
  parse(reply: Reply, want: Want): State;
};

/** Unlike `fact?: never`, this lets code call `fact` of a {@link TaskType} without a check for undefined. */
type WithoutFact = { readonly [name: `fact${string}`]: never };

/** A task type: see {@link FactTaskType}, which is also the one to extend or implement. The other form is deprecated. */
export type TaskType<Want, State> = FactTaskType<Want, State> | (ProbeTaskType<Want, State> & WithoutFact);

/**
 * Turns a task type into a function that playbooks can call: `const file = defineTask(fileType)`, then
 * `file({ path: … })`. That function throws the error of the type's `validate` for invalid arguments.
 */
export function defineTask<Want, State>(
  type: FactTaskType<Want, State> | ProbeTaskType<Want, State>,
): (want: Want, options?: GivenTaskOptions) => Task {
  return defineFactTask('fact' in type ? type : withFact(type), !type.argumentShape);
}

function withFact<Want, State>(type: ProbeTaskType<Want, State>): FactTaskType<Want, State> {
  if (typeof type.probe !== 'function' || typeof type.parse !== 'function')
    throw new Error(`the task type ${type.name} needs the function fact, which reads its state`);
  const fact = (want: Want): Fact<State> => ({
    name: type.title(want),
    script: type.probe(want),
    joint: type.joint?.(want),
    parse: (reply) => type.parse(reply, want),
  });
  // A copy would lose the methods of a class.
  return Object.assign(Object.create(type) as typeof type, { fact });
}
