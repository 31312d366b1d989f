import type { CommandOptions } from '../connection.ts';

/** What `ssh` prints on the command's stderr when it loses a connection, at any log level. */
const LOSS =
  /(?:(?:Connection to \S+ closed by remote host\.|(?:Read from remote host \S+|client_loop): [^\n]*)\r\n)+$/;

/** A receiver for stderr that holds such a message back. `flush` passes it on: it was the command's own after all. */
export function withoutOwnMessage(receiver: CommandOptions['onStderr']) {
  let held: Buffer = Buffer.alloc(0);
  const flush = () => {
    if (held.length > 0) receiver?.(held);
  };
  const onStderr = (chunk: Buffer) => {
    const all = Buffer.concat([held, chunk]);
    const at = LOSS.exec(all.toString('latin1'))?.index ?? all.length;
    held = all.subarray(at);
    if (at > 0) receiver?.(all.subarray(0, at));
  };
  return { onStderr, flush };
}
