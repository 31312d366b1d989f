import { action, type Layout, type NoVars, type Play, playSteps, type Task } from '../../../lib/index.ts';
import { moveMessages } from '../../domain/migration/move/messages.ts';
import { hasReached } from '../../domain/migration/progress/switch.ts';
import { judge } from '../../domain/migration/report/judge.ts';
import { askTopology, type Survey } from '../../domain/migration/report/survey.ts';
import { bindingAbsent } from '../../domain/rabbitmq/entities/topology.ts';
import { runActions } from '../../domain/rabbitmq/erlang/ask-erlang.ts';
import { imported, settingsOf, topologyOf } from './definitions.ts';
import { NEW, OLD, PROXIES } from './inventory.ts';
import { destinationOf, movable, moverAdded } from './mover.ts';
import type { Params } from './params.ts';
import { everywhere, prepared, readOld } from './prepare.ts';
import { holdClients } from './proxies.ts';
import { actorOf, CONTINUE_OR_BACK, type Context, enter, nothing, only, stageOf } from './stage.ts';

/**
 * Closes the network connections of the cluster that the proxies have not ended: those of HAProxy's old workers, and those past
 * the proxies. When it returns they are gone, so that their unacknowledged messages are ready again.
 */
const DISCONNECT = `
Do = fun(_) ->
  Watched = [{Pid, monitor(process, Pid)} || Pid <- rabbit_networking:connections()],
  Until = erlang:monotonic_time(millisecond) + 1000,
  [spawn(fun() -> catch rabbit_networking:close_connection(Pid, "the cluster is being replaced") end) || {Pid, _} <- Watched],
  [receive {'DOWN', Ref, _, _, _} -> ok after max(0, Until - erlang:monotonic_time(millisecond)) -> exit(Pid, kill) end || {Pid, Ref} <- Watched]
end`;

export const disconnected = (): Task =>
  action({ title: 'close the connections to the old cluster', run: runActions(DISCONNECT, [null]) });

/** Moves what the old cluster has. The counts of all runs since the start of the pause add up. */
export async function backlogMoved(context: Context, survey: Survey, next: string): Promise<Layout<NoVars>> {
  const id = (await stageOf(context))?.details.heldAt ?? '';
  const to = await destinationOf(context, context.group(NEW));
  return only([actorOf(context, OLD)], () => moveMessages({ id, queues: movable(survey), to, next }));
}

/** Keeps clients out, and brings the new cluster up to date. A run that fails here goes back. */
export function pausePlay({ shortest_pause }: Params): Play {
  /** A run that continues after this play leaves it out. */
  const due =
    (step: (context: Context) => Promise<Layout<NoVars>> | Layout<NoVars>) => async (context: Context) =>
      hasReached(await stageOf(context), 'switching') ? nothing : step(context);
  const steps = [
    due(async (context) => {
      const before = await stageOf(context);
      const heldAt = (hasReached(before, 'holding') && before?.details.heldAt) || new Date().toISOString();
      if (!context.check)
        context.report({
          title: 'the pause begins',
          text: `Clients of all virtual hosts wait now. If this run is killed, they wait until you ${CONTINUE_OR_BACK}.`,
          data: { heldAt },
        });
      return enter(context, { stage: 'holding', heldAt });
    }),
    due(({ group }) => only(group(PROXIES), () => holdClients(group(OLD)))),
    due((context) => only([actorOf(context, OLD)], () => [disconnected()])),
    due(async (context) => {
      if (context.check) return nothing;
      const before = await context.received(prepared);
      const read = await readOld(context, actorOf(context, OLD), askTopology);
      const old = { ...read, judgement: judge(read.survey, before.target) };
      context.handOff(prepared, { ...before, old });
      const actor = actorOf(context, NEW);
      const known = new Set(before.defined.map(({ key }) => key));
      const changed = [...settingsOf(old, actor), ...topologyOf(old, () => true)].filter(
        ({ key, expires }) => expires || !known.has(key),
      );
      const left = new Set(read.survey.bindings.map((each) => JSON.stringify(each)));
      const unbound = before.old.survey.bindings.filter((each) => !left.has(JSON.stringify(each)));
      const vhosts = read.survey.vhosts.map(({ name }) => name);
      const hasNew = vhosts.some((name) => !before.old.survey.vhosts.some((each) => each.name === name));
      const tasks = [
        ...imported('what has changed meanwhile', [
          ...changed.map(({ entity }) => entity),
          ...unbound.map(bindingAbsent),
        ]),
        ...(hasNew ? await moverAdded(context, vhosts) : []),
      ];
      return only([actor], () => tasks);
    }),
    due(async (context) => {
      if (shortest_pause) return nothing;
      return backlogMoved(context, (await context.received(prepared)).old.survey, CONTINUE_OR_BACK);
    }),
    due((context) => enter(context, { stage: 'switching' })),
  ];
  return { name: 'pause', ...everywhere, roles: [playSteps('migration-pause', steps)] };
}
