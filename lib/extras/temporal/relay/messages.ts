// A relay lets a worker use a host of another zone: a worker of that zone opens the connection, and forwards its bytes.
// Both workers send signals to a mailbox workflow, and read them from its history.
import type { Failure } from '../protocol.ts';

export const MAILBOX_WORKFLOW = 'tsPlayMailbox';
/** The signal with a {@link Message}. */
export const MESSAGE = 'message';
/** The signal with a {@link Closing}. */
export const CLOSE = 'close';

/** The `caller` runs the tasks, and the `relay` contacts the hosts. */
export type Side = 'caller' | 'relay';

/** The input of the relay's workflows and of its activity. */
export interface RelayRequest {
  readonly version: number;
  /** The id of the run's workflow. */
  readonly run: string;
  readonly ticket: string;
  readonly mailbox: string;
  /** The caller's public key. The private key exists only in its memory. */
  readonly key: string;
}

export interface Message {
  readonly from: Side;
  readonly sequence: number;
  /** Encrypted frames. */
  readonly text: string;
}

export interface Closing {
  /** Set if the relay cannot load the run. */
  readonly failure?: Failure | undefined;
}

export interface RelayActivities {
  tsPlayRelay(request: RelayRequest): Promise<void>;
}

/** Access to mailboxes. False means that the mailbox or the attempt has ended. */
export interface MailServices {
  /** @returns the id of a new mailbox */
  openMailbox(queue: string, ticket: string, key: string): Promise<string | false>;
  post(mailbox: string, message: Message): Promise<boolean>;
  /** Waits for the next message from the other side. */
  receive(mailbox: string, reader: Side): Promise<Message | Closing | false>;
  closeMailbox(mailbox: string): Promise<unknown>;
}
