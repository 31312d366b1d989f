// Writes and reads the parts of a plan that are too large for one payload.
import { decoded, signalsOf } from '../client/history.ts';
import { digest } from '../fingerprint.ts';
import { PAGE_SIZE, toPages } from '../pages.ts';
import { BY_NAME, type Outline, PAGE, type Page, type PagedOutline, TICKET } from '../protocol.ts';
import type { Heartbeats } from './heartbeats.ts';
import type { Ending } from './process/messages.ts';

/**
 * Sends an outline to the workflow. A small outline is paged too: the workflow of an earlier release, which would ignore
 * `once`, then fails its task, and Temporal offers the task to another worker.
 * @returns undefined if the attempt has ended
 */
export async function storeOutline(outline: Outline, beats: Heartbeats): Promise<PagedOutline | undefined> {
  const id = digest(outline.ticket);
  const pages = toPages(outline, id);
  for (const page of pages) if (!(await send(page, beats))) return undefined;
  return { id, pages: pages.length };
}

/** Each history has its own pages, so a run may last longer than the server retains closed histories. */
export async function copyPages(
  runId: string,
  { id, pages }: PagedOutline,
  beats: Heartbeats,
): Promise<Ending> {
  const execution = { workflowId: beats.runWorkflow, runId };
  const ended = AbortSignal.any([beats.stops.handover.signal, beats.stops.cancel.signal]);
  const copied = new Set<number>();
  for await (const { signalName, input } of signalsOf(beats.context.client, execution, ended)) {
    const page = signalName === PAGE ? decoded<Page>(input) : undefined;
    if (page?.id !== id || copied.has(page.index)) continue;
    if (!(await send(page, beats))) break;
    if (copied.add(page.index).size === pages) return { is: 'done', value: undefined };
  }
  return { is: 'handedOver' };
}

/** A large ticket is not sent with each part. @returns undefined if the attempt has ended */
export async function ticketFor(name: string, beats: Heartbeats): Promise<string | undefined> {
  if (!name.startsWith(BY_NAME)) return name;
  const texts: string[] = [];
  const readPage = async () =>
    texts.push(await beats.workflow().query<string, [number]>(TICKET, texts.length));
  while (await beats.persist(readPage)) if (texts.at(-1)?.length !== PAGE_SIZE) return texts.join('');
  return undefined;
}

function send(page: Page, beats: Heartbeats): Promise<boolean> {
  return beats.persist(() => beats.workflow().signal(PAGE, page));
}
