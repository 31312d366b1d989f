import { join } from 'node:path';
import { action, file, sh } from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { bookkeeping } from '../../domain/markers/out-of-service.ts';
import { writer } from '../../domain/rabbitmq/erlang/writer.ts';
import { hasFastFailover } from '../../domain/settings/failover.ts';
import type { Figures } from '../client/figures.ts';
import { askClock } from '../cluster-state.ts';
import { askNotes, undoFaults } from '../fault.ts';
import { limitsOf } from '../ledger/limits.ts';
import type { FaultRecord, RunRecord, Settled } from '../ledger/record.ts';
import { vipFigures } from '../ledger/vip.ts';
import { CONTROL_VHOST } from '../queues.ts';
import { type RunStep, runningBroker } from './run.ts';

/** Writes the record of the run from the files of clients and hosts, then cleans up the hosts. */
export const collect: RunStep = async (run, context) => {
  const { own, work, scenario, controller, brokers, proxies, hosts } = run;
  const queryStart = Date.now();
  const clocks = await context.query(hosts, askClock);
  const middle = (queryStart + Date.now()) / 2;
  const notes = await context.query(hosts, askNotes);
  const read = async <T>(name: string, parse: (text: string) => T): Promise<T> => {
    const fact = {
      name,
      fresh: true,
      script: sh`cat ${join(work, name)} 2>/dev/null`,
      parse: ({ stdout }: { stdout: string }) => parse(stdout),
    };
    const [answer] = [...(await context.query([controller], fact)).values()];
    if (answer === undefined) throw failedError(`can't read ${name} of ${run.name}`);
    return answer;
  };
  const figures = await read('figures.json', (text) => JSON.parse(text) as Figures);
  if ((figures.brokers ?? brokers.length) < brokers.length)
    context.warn(
      `in ${run.name}, some kinds of client reached only ${figures.brokers} of ${brokers.length} brokers, so the delays may not be the worst case`,
    );
  const settled = await read('settled.json', (text) => JSON.parse(text) as Settled);
  const injected = await read(
    'faults.json',
    (text) => JSON.parse(text) as readonly Pick<FaultRecord, 'on' | 'what'>[],
  );
  const playbooks = await read('playbooks', (text) => [...text.matchAll(/^(\S+) (\d+) (\d+) (\d+)$/gm)]);
  // Converts times to the controller's clock. Differences below one tick (200 ms) are the latency of the query.
  const offsetOf = (host: string) => {
    const offset = (clocks.get(host) ?? middle) - middle;
    return Math.abs(offset) < 200 ? 0 : offset;
  };
  const ticks = new Map(
    proxies.map(({ name }) => [
      name,
      (notes.get(name)?.ticks ?? []).map(({ at, held }) => ({ at: at - offsetOf(name), held })),
    ]),
  );
  const state = await run.state();
  const record: RunRecord = {
    scenario: scenario.name,
    title: scenario.title,
    run: own.run,
    version: [...state.health.values()][0]?.version ?? null,
    faults: [
      ...injected.flatMap(({ on, what }) => {
        const { began, ended } = notes.get(on) ?? {};
        return began === undefined || ended === undefined
          ? []
          : [{ on, what, from: began - offsetOf(on), to: ended - offsetOf(on) }];
      }),
      ...playbooks.map(([, name = '', from, to]) => ({
        on: 'the cluster',
        what: name,
        from: Number(from),
        to: Number(to),
      })),
    ],
    settled,
    figures,
    ...limitsOf(scenario, own.max_delay, brokers.every(hasFastFailover)),
    vip: vipFigures(ticks, figures),
    failures: playbooks
      .filter(([, , , , code]) => code !== '0')
      .map(([, name, , , code]) => `${name} ended with exit code ${code}: see ${join(work, `${name}.log`)}`),
  };
  const first = runningBroker(state, brokers);
  return [
    bookkeeping(file({ path: `${work}.json`, content: `${JSON.stringify(record)}\n` })),
    ...hosts
      .filter(({ name }) => notes.has(name))
      .map(({ name }) => bookkeeping(action({ title: 'clean up', run: undoFaults }, { on: name }))),
    ...(scenario.name === 'control' && first !== undefined
      ? [
          action(
            {
              title: `remove the vhost ${CONTROL_VHOST}`,
              run: writer.edit([{ do: 'remove', what: 'vhost', name: CONTROL_VHOST }]),
            },
            { on: first.name },
          ),
        ]
      : []),
  ];
};
