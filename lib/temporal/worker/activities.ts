import type { VaultOptions } from '../../vault/identities.ts';
import {
  type Activities,
  BY_NAME,
  type Outline,
  START_OFFERS,
  TICKET,
  type Ticket,
  ticketName,
} from '../protocol.ts';
import { publicKeyOf, unpack, userKey } from '../sealed.ts';
import { attempted, endingIn, refusal } from './calls.ts';
import type { Heartbeats } from './heartbeats.ts';
import type { Ending, Work } from './process/messages.ts';
import { RunProcesses } from './process/run-processes.ts';

/** The activities of the workflow, and what ends their processes. @param leaving aborts when the worker shuts down */
export function fleetActivities(
  vault: VaultOptions | undefined,
  leaving: AbortSignal,
): Activities & { end(): Promise<void> } {
  const runs = new RunProcesses(vault);

  /** @param name the ticket, or its name */
  async function inRun(
    name: string,
    beats: Heartbeats,
    workFor: (ticket: string, key: string) => Work,
  ): Promise<Ending> {
    const known = runs.ticketOf(name);
    const ticket = known ?? (await ticketFor(name, beats));
    if (ticket === undefined) return { is: 'handedOver' };
    const { key, fingerprint } = unpack<Ticket>(ticket);
    const work = workFor(ticket, key);
    return (
      (await refusal(known === undefined ? fingerprint : undefined, work)) ??
      runs.use({ name, ticket }, beats, async (process, keepAs) => {
        const ending = await endingIn(process, work, beats);
        if (ending.is === 'otherCode') keepAs(undefined);
        return ending;
      })
    );
  }

  return {
    tsPlayPlan: (submission, queue) =>
      attempted(leaving, START_OFFERS, async (beats) => {
        const work = {
          kind: 'plan',
          submission,
          queue,
          key: submission.key ?? publicKeyOf(userKey()),
        } as const;
        return (
          (await refusal(submission.fingerprint, work)) ??
          runs.use(undefined, beats, async (process, keepAs) => {
            const ending = await endingIn(process, work, beats);
            const { outline } = ending.is === 'done' ? (ending.value as { outline: Outline }) : {};
            keepAs(outline && { name: ticketName(outline), ticket: outline.ticket });
            return ending;
          })
        );
      }),
    tsPlayCheck: (name) =>
      attempted(leaving, START_OFFERS, (beats) =>
        inRun(name, beats, (ticket, key) => ({ kind: 'load', ticket, key })),
      ),
    tsPlayPart: (part) =>
      attempted(leaving, Number.POSITIVE_INFINITY, (beats) =>
        inRun(part.ticket, beats, (ticket, key) => ({ kind: 'part', part: { ...part, ticket }, key })),
      ),
    end: () => runs.end(),
  };
}

/** A large ticket is not sent with each part. */
async function ticketFor(name: string, beats: Heartbeats): Promise<string | undefined> {
  if (!name.startsWith(BY_NAME)) return name;
  let ticket: string | undefined;
  await beats.persist(async () => {
    ticket = await beats.workflow().query<string>(TICKET);
  });
  return ticket;
}
