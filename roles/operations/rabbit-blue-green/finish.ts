import { type InventoryEdit, inventoryPlay, type Play } from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { few } from '../../domain/few.ts';
import { askResults, tally } from '../../domain/migration/move/messages.ts';
import { progressStored } from '../../domain/migration/progress/progress.ts';
import { evaluate } from '../../domain/migration/report/evaluate.ts';
import { idOfQueue } from '../../domain/migration/report/model.ts';
import { termsDeclared } from '../../domain/migration/terms/declared.ts';
import { definitionsFirst } from '../../domain/rabbitmq/entities/definitions-saved.ts';
import { askEntities } from '../../domain/rabbitmq/entities/entity.ts';
import { parameter, parameterAbsent } from '../../domain/rabbitmq/entities/parameter.ts';
import { selfContainedSteps } from '../../domain/self-contained-steps.ts';
import { imported, isLink } from './definitions.ts';
import { NEW, OLD } from './inventory.ts';
import { movable, moverRemoved } from './mover.ts';
import type { Params } from './params.ts';
import { backlogMoved } from './pause.ts';
import { readOld } from './prepare.ts';
import { clusterStateOf, targetOf } from './report.ts';
import {
  actorOf,
  CONTINUE,
  type Context,
  enter,
  everywhere,
  handoff,
  namesOf,
  stageOf,
  stepBefore,
  switchStep,
} from './stage.ts';
import { disconnected, reconnects, refuseClients, straysAmong } from './strays.ts';
import { linksOf, topologyOf } from './topology.ts';

/** When the last proxy has let the clients in. Missing if an earlier run did that. */
export const admittedAt = handoff<number>('end of the pause');

/** After the switch: moves what is left, and verifies that nothing is. */
export function restPlay(params: Params): Play {
  const steps = [
    stepBefore('moved', 'declare what the new cluster lacks', async (context, progress) => {
      const [source, actor] = [actorOf(context, OLD), actorOf(context, NEW)];
      if (context.check) return [[[source], disconnected()]];
      const [read, now] = await Promise.all([readOld(context, source), clusterStateOf(context, NEW)]);
      const old = {
        ...read,
        evaluation: evaluate(read.clusterState, await targetOf(context, read.clusterState, params)),
      };
      // They have expired there, or a client has declared them here while a run was dead.
      const present = new Set(now.queues.map(idOfQueue));
      const missing = movable(read.clusterState).filter(
        (each) => each.messages > 0 && !present.has(idOfQueue(each)),
      );
      const again = missing.length > 0 ? topologyOf(old, (queue) => missing.includes(queue)) : [];
      const copies = [
        ...termsDeclared(again, { title: 'queues that the new cluster lacks' }),
        ...termsDeclared(linksOf(read.terms), { title: 'shovels and federation upstreams' }),
      ];
      // The proxies send nobody here any more.
      const late = straysAmong(read.clusterState.clients, []);
      const strays = [...new Set([...(progress?.details.strays ?? []), ...late])];
      const stored = late.length > 0 ? [await enter(context, { stage: 'switching', strays })] : [];
      return [...stored, [[source], disconnected()], [[actor], ...copies]];
    }),
    stepBefore('moved', 'remove the shovels and upstreams of the old cluster', async (context) => {
      if (context.check) return;
      const [source, actor] = [actorOf(context, OLD), actorOf(context, NEW)];
      const held = await context.query([source, actor], askEntities([]));
      const [old = [], copied = []] = [source, actor].map(({ name }) =>
        held.get(name)?.parameters.filter(isLink),
      );
      const missing = old.filter(
        (link) => !copied.some((each) => parameter(each).title === parameter(link).title),
      );
      if (missing.length > 0) {
        const what = `the new cluster lacks ${few(missing.map((link) => parameter(link).title))}`;
        throw failedError(what, { next: CONTINUE });
      }
      if (old.length === 0) return;
      const removed = imported('shovels and federation upstreams absent', old.map(parameterAbsent));
      return [[[source], ...definitionsFirst(context, [source.name]), ...removed]];
    }),
    stepBefore('moved', 'move the rest', async (context) => [
      await backlogMoved(context, await clusterStateOf(context, OLD), CONTINUE),
    ]),
    stepBefore('moved', 'verify that nothing is left', async (context) => {
      if (!context.check) await verify(context, params);
      return [await enter(context, { stage: 'moved' })];
    }),
  ];
  return { name: 'rest', ...everywhere, roles: [selfContainedSteps('migration-rest', steps)] };
}

async function verify(context: Context, { shortest_pause }: Params): Promise<void> {
  const progress = await stageOf(context);
  const strays = progress?.details.strays ?? [];
  if (strays.length > 0) await reconnects(async () => (await clusterStateOf(context, OLD)).clients);
  const [clusterState, counts] = await Promise.all([
    clusterStateOf(context, OLD),
    context.query(context.group(OLD), askResults(progress?.details.heldAt ?? '')),
  ]);
  refuseClients(clusterState.clients);
  const filled = clusterState.queues.filter(({ messages, exclusive }) => messages > 0 && !exclusive);
  const left = filled.filter((each) => movable(clusterState).includes(each));
  if (left.length > 0) {
    const what = `messages still arrive on the old cluster, in ${few(left.map(idOfQueue))}`;
    throw failedError(what, {
      next: `stop the clients that bypass the proxies, and ${CONTINUE}`,
    });
  }
  const reasons = [
    ...(filled.length > 0
      ? [`the messages of these queues stay on the old cluster: ${few(filled.map(idOfQueue))}`]
      : []),
    ...(strays.length > 0
      ? [
          `these clients have connected directly to the old cluster; if they return to it, nothing moves their messages: ${few(strays)}`,
        ]
      : []),
  ];
  for (const reason of reasons) context.warn(reason);
  const advice =
    reasons.length > 0 ? `Keep it for now: ${reasons.join('; ')}.` : 'Stop it when you no longer need it.';
  const { shortfall, ...moved } = tally([...counts.values()].flatMap((each) => each?.moved ?? []));
  if (shortfall !== undefined) context.warn(shortfall);
  const end = await context.received(admittedAt, () => Number.NaN);
  const pause = Math.round((end - Date.parse(progress?.details.heldAt ?? '')) / 100) / 10;
  // Clients publish and consume during that move.
  const duplicates = shortest_pause
    ? `at most ${moved.duplicates} duplicates in the queues without consumers`
    : `${moved.duplicates} duplicates`;
  context.report({
    title: 'the clients use the new cluster',
    text: [
      `moved: ${moved.messages} messages of ${moved.queues} queues, with ${duplicates}`,
      `pause: ${Number.isNaN(pause) ? 'ended by an earlier run' : `${pause} s`}`,
      `The old cluster still runs, on ${namesOf(context.group(OLD)).join(', ')}. ${advice}`,
    ].join('\n'),
    data: { ...moved, pause: Number.isNaN(pause) ? null : pause },
  });
}

const forgotten = (name: string, hosts: string): Play => ({
  name,
  hosts,
  become: true,
  anyErrorsFatal: true,
  tasks: [progressStored({ progress: undefined })],
});

/**
 * For a run whose inventory describes the new cluster already.
 * @internal A part of `ts-play/playbooks/blue-green`.
 */
export const lastPlay = (): Play => forgotten('old cluster', OLD);

/** The old brokers keep the progress until the inventory has changed, so that no run with the old one sends the clients back. */
export function finishPlays(edit: InventoryEdit, write: boolean): readonly Play[] {
  const tidy = switchStep('remove the user of the shovels', async (context) =>
    context.check ? [] : [[[actorOf(context, NEW)], ...moverRemoved()]],
  );
  return [
    { ...forgotten('end', NEW), roles: [selfContainedSteps('migration-end', [tidy])] },
    { ...inventoryPlay(edit, { write }), anyErrorsFatal: true },
    ...(write && edit.byHand === undefined ? [lastPlay()] : []),
  ];
}
