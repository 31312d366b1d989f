// Each attempt calls the callback of `withResult` again, with the reply that the first attempt got.

import type { KeyObject } from 'node:crypto';
import { withoutCredentials } from '../../../inventory/vars/decrypted-strings.ts';
import type { Reply } from '../../../util/shell/reply.ts';
import { checkpointLimit } from '../protocol.ts';
import { decrypt, encrypt, publicKeyOf, userKey } from '../sealed.ts';
import type { Checkpoint } from './attempt.ts';

/** The most characters of all stored replies of a part. Each heartbeat has them. */
const MOST_SIZE = 300_000;
/** The name of the entry which says that a shared reply was not stored. */
const LOST = 'lost';

/** The replies that `withResult` has got, encrypted for the user of the worker. */
export class Replies {
  readonly #checkpoint: Checkpoint;
  readonly #earlier = new Map<string, Reply>();
  readonly #unused = new Set<string>();
  /** The names of the stored replies that this attempt cannot read. */
  readonly #unreadable: string[] = [];
  /** The name prefixes of finished steps. Their replies only serve to repeat lost output. */
  readonly #finished = new Set<string>();
  readonly #limit: number;
  readonly #isShared: boolean;
  #key: KeyObject | undefined;
  #publicKey: string | undefined;
  #size = 0;
  #isSkipped = false;

  /**
   * @param share how many parts of the run may be running at the same time
   * @param isShared whether a callback may set a variable that other hosts or later steps read
   */
  constructor(checkpoint: Checkpoint, share = 1, isShared = true) {
    this.#limit = Math.min(MOST_SIZE, checkpointLimit(share) / 2);
    this.#checkpoint = checkpoint;
    this.#isShared = isShared;
    for (const [name, text] of Object.entries(checkpoint.replies ?? {})) {
      this.#key ??= userKey();
      const reply = decrypt<Reply>(text, this.#key);
      this.#size += name.length + text.length;
      if (reply) this.#earlier.set(name, reply);
      else this.#unreadable.push(name);
      this.#unused.add(name);
    }
  }

  /** Whether a step depends on a callback that this attempt can't call. @param prefix begins the names of the step's replies */
  isLost(prefix: string): boolean {
    if (this.#isShared) return this.#isSkipped || this.#unreadable.length > 0;
    return this.#unreadable.some((name) => name.startsWith(prefix));
  }

  earlier(name: string): Reply | undefined {
    this.#unused.delete(name);
    return this.#earlier.get(name);
  }

  /** @param reply undefined if it can't be repeated */
  keep(name: string, reply: Reply | undefined): void {
    this.#checkpoint.replies ??= {};
    const { replies } = this.#checkpoint;
    if (LOST in replies) return;
    this.#publicKey ??= publicKeyOf(userKey());
    const { code, stdout = '', stderr = '' } = reply ?? {};
    const isPublic = reply && [stdout, stderr].every((text) => withoutCredentials(text) === text);
    const text = isPublic ? encrypt({ code, stdout, stderr }, this.#publicKey) : '';
    const hasRoom = () => this.#size + name.length + text.length <= this.#limit;
    if (!hasRoom()) this.#evictFinished(replies);
    const stored = hasRoom() ? text : '';
    replies[name] = stored;
    this.#size += name.length + stored.length;
    if (this.#isShared && stored === '') this.#checkpoint.replies = { [LOST]: '' };
  }

  /** Notes that this attempt will not come to the replies whose names begin so. */
  passed(prefix: string): void {
    for (const name of this.#isShared ? this.#unused : []) this.#isSkipped ||= name.startsWith(prefix);
  }

  /** Notes that a step has succeeded. */
  finish(prefix: string): void {
    if (!this.#isShared) this.#finished.add(prefix);
  }

  #evictFinished(replies: Record<string, string>): void {
    for (const [name, text] of Object.entries(replies)) {
      if (!this.#finished.has(name.slice(0, name.lastIndexOf(' ')))) continue;
      delete replies[name];
      this.#size -= name.length + text.length;
    }
    this.#finished.clear();
  }
}
