import {
  action,
  defineTask,
  lines,
  type Secret,
  type Task,
  type TaskOptions,
} from '../../../../lib/index.ts';
import { failedError } from '../../errors.ts';
import { brokerWriter, hiding } from '../../rabbitmq/erlang/call.ts';
import type { ErlangFunction } from '../../rabbitmq/erlang/program.ts';
import { type Answer, brokerReader } from '../../rabbitmq/erlang/reader.ts';

/** Long work that a broker does by itself. It goes on if the run is killed, and a cluster does only one at a time. */
export interface Job {
  /** As in `move the messages`. */
  readonly title: string;
  /** It calls `job:start` with the work, a function of `data` that is safe to run again. */
  readonly start: ErlangFunction;
  readonly data?: unknown;
  /** The secrets in `data`. */
  readonly secrets?: readonly Secret[];
  /** What the user can do if it fails. */
  readonly next: string;
  /** Ends the job of an earlier run on this node, instead of waiting for it. */
  readonly interrupts?: boolean;
}

interface JobState {
  readonly state: 'running' | 'done' | 'failed' | 'lost';
  readonly why?: string;
}

/** A job has its own limit for work that makes no progress. */
const WEEK = 7 * 24 * 3600;

const askState = brokerReader<[title: string], JobState>('job:state', { name: 'the state of the job' });

const jobEnded = defineTask<Pick<Job, 'title' | 'next'>, Answer<JobState>>({
  name: 'rabbit-job-ended',
  title: ({ title }) => `${title}: wait for the end`,
  wait: ({ next }) => ({ within: WEEK, every: 0.2, next }),
  fact: ({ title }) => askState.answer(title),
  diff(answer, { title, next }, pending) {
    const job = answer.value;
    // In check mode the job was not started.
    if (pending.length > 0 || job?.state === 'done') return [];
    if (job?.state === 'running') return [{ what: 'the broker is still at work' }];
    const why =
      'why' in answer
        ? `the broker does not answer, and may still be running the migration job: ${answer.why}`
        : (job?.why ?? 'the broker has stopped or restarted meanwhile');
    throw failedError(`could not ${title}`, { why, next });
  },
  apply() {
    throw new Error('a wait changes nothing');
  },
});

/**
 * Starts the job and waits for its end. No script stays on the host meanwhile, so the run after a killed one is not refused.
 * The job is started every time: return these tasks only if there is work to do.
 */
export function brokerJob(job: Job, options: TaskOptions = {}): readonly Task[] {
  const { title, start, data = null, secrets = [], next, interrupts = false } = job;
  const run = lines(hiding(secrets), brokerWriter(start)({ title, data, interrupts }));
  return [action({ title, run }, options), jobEnded({ title, next }, options)];
}
