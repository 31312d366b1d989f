import { randomBytes } from 'node:crypto';
import type { Client } from '@temporalio/client';
import { attempts } from '../../../util/attempts.ts';
import { decoded, signalsOf } from '../client/history.ts';
import { VERSION } from '../protocol.ts';
import { inTime, sdk } from '../sdk.ts';
import {
  CLOSE,
  type Closing,
  MAILBOX_WORKFLOW,
  type MailServices,
  MESSAGE,
  type Message,
  type RelayRequest,
  type Side,
} from './messages.ts';

/** The pause between two calls to a server that does not answer, and the time after which they stop, in seconds. */
const RETRY = { pause: 0.25, within: 60 };

/** The mailboxes of one activity attempt, on the server's side. */
export class Mailboxes implements MailServices {
  readonly #client: Client;
  readonly #run: string;
  readonly #ended = new AbortController();
  readonly #readers = new Map<string, ReturnType<typeof signalsOf>>();
  /** For each mailbox that this attempt has opened: whether a relay has answered. */
  readonly #opened = new Map<string, boolean>();

  /** @param run the id of the run's workflow */
  constructor(client: Client, run: string) {
    this.#client = client;
    this.#run = run;
  }

  async openMailbox(taskQueue: string, ticket: string, key: string): Promise<string | false> {
    const mailbox = `${this.#run}.mailbox-${randomBytes(6).toString('hex')}`;
    const request: RelayRequest = { version: VERSION, run: this.#run, ticket, mailbox, key };
    const options = { workflowId: mailbox, taskQueue, workflowIdConflictPolicy: 'USE_EXISTING' } as const;
    this.#opened.set(mailbox, false);
    const start = () => this.#client.workflow.start(MAILBOX_WORKFLOW, { ...options, args: [request] });
    return (await this.#call(start)) && mailbox;
  }

  post(mailbox: string, message: Message): Promise<boolean> {
    return this.#call(() => this.#client.workflow.getHandle(mailbox).signal(MESSAGE, message));
  }

  async receive(workflowId: string, reader: Side): Promise<Message | Closing | false> {
    const signals = this.#readers.getOrInsertComputed(workflowId, () =>
      signalsOf(this.#client, { workflowId, runId: undefined }, this.#ended.signal),
    );
    for (;;) {
      const next = await signals.next().catch(() => undefined);
      if (next === undefined || next.done) return false;
      const content = decoded<Message | Closing>(next.value.input) ?? {};
      if ('from' in content && content.from === reader) continue;
      if (this.#opened.has(workflowId)) this.#opened.set(workflowId, true);
      return content;
    }
  }

  async closeMailbox(mailbox: string): Promise<void> {
    const hasRelay = this.#opened.get(mailbox);
    const handle = this.#client.workflow.getHandle(mailbox);
    // Without a worker, the workflow would never process the signal.
    if (this.#opened.delete(mailbox))
      await this.#call(() => (hasRelay ? handle.signal(CLOSE, {}) : handle.terminate('no longer needed')));
  }

  async end(): Promise<void> {
    this.#ended.abort();
    await Promise.all([...this.#opened.keys()].map((mailbox) => this.closeMailbox(mailbox)));
  }

  async #call(call: () => Promise<unknown>): Promise<boolean> {
    for await (const _ of attempts(RETRY))
      try {
        await inTime(this.#client, call);
        return true;
      } catch (thrown) {
        if (this.#ended.signal.aborted || thrown instanceof sdk('client').WorkflowNotFoundError) break;
      }
    return false;
  }
}
