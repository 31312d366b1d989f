import assert from 'node:assert/strict';
import type { Task } from '../../../../lib/index.ts';
import { argumentsOf, definitionsOf, variableOf } from '../../../../roles/domain/rabbitmq/erlang/program.ts';
import { on } from '../../support/lab.ts';
import { inBroker } from './workload.ts';

const TITLE = 'the job of a spec';

/** The migration in place, as a broker gets it: each function is bound to a variable. */
export const PROGRAM = definitionsOf(['convert:start']);

/** Erlang that may call the functions of {@link PROGRAM} by their names, also those that are not exported. */
const linked = (erlang: string) =>
  erlang.replaceAll(/\b\w+:\w+(?=\()/g, (id) =>
    PROGRAM.includes(`${variableOf(id)} = fun`) ? variableOf(id) : id,
  );

/** Changes a piece of a program. */
export const swapped = (from: string, to: string) => (program: string) => {
  assert.ok(program.includes(linked(from)), `the program has no ${from}`);
  return program.replace(linked(from), linked(to));
};

/** Gives a function of a program another clause, and no other one. */
export const redefined = (id: string, clause: string) =>
  swapped(`${variableOf(id)} = fun`, `${variableOf(id)} = fun${clause} end,\n_ = fun`);

/** Runs the action of a task that needs no fact. */
export async function perform(host: string, task: Task | undefined): Promise<void> {
  const script = task?.assess({ code: 0, stdout: '', stderr: '' }, []).apply().script;
  assert.ok(script);
  await on(host, script.reveal());
}

/** Evaluates Erlang that returns a text. */
export async function textOf(host: string, erlang: string): Promise<string> {
  const encoded = await inBroker(
    host,
    `binary_to_list(base64:encode(iolist_to_binary(begin ${erlang} end))).`,
  );
  return Buffer.from(encoded.replaceAll(/[^\w+/=]/g, ''), 'base64').toString();
}

/**
 * Runs a program as a migration does, and waits for its end.
 * @param work Erlang that may use `Data` and the functions of the program
 * @returns `done`, `lost` if it was killed, or why it has failed
 */
export async function runJob(host: string, program: string, data: unknown, work = 'convert:run(Data)') {
  const job = argumentsOf([{ title: TITLE, data, interrupts: true }]).list;
  await inBroker(host, `${program}${linked(`job:start(hd(${job}), fun(Data) -> ${work} end)`)}, ok.`);
  return textOf(
    host,
    `{ok, Job} = application:get_env(ts_play, {job, <<"${TITLE}">>}),
Ref = monitor(process, Job),
receive {'DOWN', Ref, _, _, _} -> ok end,
rabbit_data_coercion:to_binary(application:get_env(ts_play, {ended, Job}, lost))`,
  );
}
