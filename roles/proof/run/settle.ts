import { join } from 'node:path';
import { action, file, sh, type Task } from '../../../lib/index.ts';
import { bookkeeping } from '../../domain/markers/out-of-service.ts';
import { BROKER_SERVICE } from '../../domain/rabbitmq/node/commands.ts';
import { LOST_AFTER } from '../client/spec.ts';
import { type ClusterState, staleHosts, stuckLeaders } from '../cluster-state.ts';
import type { Settled } from '../ledger/record.ts';
import { CLIENT } from '../site.ts';
import { playbook } from './playbook.ts';
import { waitForRecovery } from './recovery.ts';
import type { Context, Run, RunStep } from './run.ts';

/** Seconds that the clients continue after the recovery. */
const STEADY_SECONDS = 3;
const SETTLED = 'settled.json';
/** One file for each repair: its reasons and what was done. */
const helpedFile = (time: number) => `helped-${time}.json`;

/** Repairs for a cluster that does not recover by itself, in the order in which an operator would try them. */
const REPAIRS: readonly ((
  run: Run,
  state: ClusterState,
) => { readonly done: string; readonly tasks: readonly Task[] })[] = [
  (run, state) => {
    const stale = staleHosts(state);
    const command = ['start-cluster.ts', ...(stale.length > 0 ? ['--rejoin', stale.join()] : [])];
    return { done: `${command.join(' ')} was run`, tasks: [playbook(run, command, 'help')] };
  },
  // A mirrored queue may hang, and its copies are then never synchronised. A restart of its leader repairs it.
  (run, state) => {
    const leaders = stuckLeaders(state, run.queues(state));
    return {
      done: `the broker was restarted on ${leaders.join(' and ')}`,
      tasks: leaders.map((on) =>
        action(
          {
            title: 'restart the broker that leads a hanging queue',
            run: sh`systemctl restart ${BROKER_SERVICE}`,
          },
          { on, timeLimit: 900 },
        ),
      ),
    };
  },
];

/**
 * Waits until the cluster is healthy, and records the time. If it does not recover by itself, each further step tries
 * one repair and waits again.
 */
export const settle = [0, ...REPAIRS.map((_, turn) => turn + 1)].map(
  (turn): RunStep =>
    async (run, context) => {
      const { work } = run;
      const notes = await readNotes(context, run);
      if (notes.settled) return [];
      const { at, reasons, state } = await waitForRecovery(run, run.own.settle_seconds);
      const repair = at === null ? REPAIRS[turn]?.(run, state) : undefined;
      if (repair === undefined || repair.tasks.length === 0) {
        const settled: Settled = { at, reasons, helped: notes.helped };
        if (at === null) context.warn(`${run.name} did not settle: ${reasons.join('; ')}`);
        // The clients must run for longer than they may wait.
        const steady = STEADY_SECONDS + (run.scenario.maxWaitAfter ?? 0);
        return [
          bookkeeping(file({ path: join(work, SETTLED), content: JSON.stringify(settled) })),
          action({ title: `continue for ${steady} s`, run: sh`sleep ${steady}` }),
        ];
      }
      const helped = `${reasons.join('; ')}: ${repair.done}`;
      context.warn(`${run.name}: the cluster did not recover by itself: ${helped}`);
      const note = { path: join(work, helpedFile(turn)), content: JSON.stringify(helped) };
      return [bookkeeping(file(note)), ...repair.tasks];
    },
);

async function readNotes({ query }: Context, { controller, work }: Run) {
  const answers = await query([controller], {
    name: 'the recovery and its repairs',
    fresh: true,
    script: sh`if [ -e ${join(work, SETTLED)} ]; then echo settled; fi
for f in ${work}/helped-*.json; do if [ -e "$f" ]; then cat "$f"; echo; fi; done`,
    parse: ({ stdout }) => stdout.split('\n').filter(Boolean),
  });
  const lines = answers.get(controller.name) ?? [];
  return {
    settled: lines.includes('settled'),
    helped: lines.filter((line) => line.startsWith('"')).map((line) => String(JSON.parse(line))),
  };
}

/** Stops the clients. They first consume the remaining messages, then write their figures. */
export const stop: RunStep = ({ work }) => [
  action(
    {
      title: 'consume the remaining messages and stop the clients',
      run: sh`${process.execPath} ${CLIENT} stop ${work}`,
    },
    { timeLimit: LOST_AFTER + 150 },
  ),
];
