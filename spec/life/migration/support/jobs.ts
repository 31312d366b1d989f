import assert from 'node:assert/strict';
import type { Task } from '../../../../lib/index.ts';
import { brokerJob } from '../../../../roles/domain/migration/move/job.ts';
import { erlangData } from '../../../../roles/domain/rabbitmq/erlang/ask-erlang.ts';
import { on } from '../../../e2e/support/lab.ts';
import { inBroker } from './workload.ts';

const TITLE = 'the job of a spec';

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
 * @returns `done`, `lost` if it was killed, or why it has failed
 */
export async function runJob(host: string, program: string, data: unknown = null): Promise<string> {
  await perform(host, brokerJob({ title: TITLE, program, data, next: '', interrupts: true })[0]);
  return textOf(
    host,
    `{ok, Job} = application:get_env(ts_play, {job, ${erlangData(TITLE)}}),
Ref = monitor(process, Job),
receive {'DOWN', Ref, _, _, _} -> ok end,
rabbit_data_coercion:to_binary(application:get_env(ts_play, {ended, Job}, lost))`,
  );
}
