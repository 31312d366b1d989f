import { file, line, type Task } from '../../../lib/index.ts';
import { ENV } from '../paths.ts';

const NAME = 'SERVER_ADDITIONAL_ERL_ARGS';

const lineOf = (script: string) => ({ path: ENV, match: `^RABBITMQ_${NAME}=.*${script}` });

/** Writes an Erlang script, and the line that adds it and these options to the options that an operator has set. */
export function runAtBoot(path: string, content: string, options: readonly string[] = []): readonly Task[] {
  const added = [...options, `-run file eval ${path}`].join(' ');
  return [
    // A constant with Erlang's atom `undefined`: the engine would call the step many times to look for an unset variable.
    { ...file({ path, content, mode: '0644' }), given: () => [] },
    line({
      ...lineOf(path),
      line: `RABBITMQ_${NAME}="\${RABBITMQ_${NAME}:-$${NAME}} ${added}"`,
      create: true,
    }),
  ];
}

export function bootLineRemoved(script: string): Task {
  return line({ ...lineOf(script), state: 'absent' });
}
