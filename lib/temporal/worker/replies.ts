// The function of `withResult` can set a variable that later tasks use. So each attempt calls it, with the reply of the first.

import type { KeyObject } from 'node:crypto';
import { withoutCredentials } from '../../inventory/vars/decrypted-strings.ts';
import type { Reply } from '../../model/fact.ts';
import { checkpointLimit } from '../protocol.ts';
import { decrypt, encrypt, publicKeyOf, userKey } from '../sealed.ts';
import type { Checkpoint } from './attempt.ts';

/** The most characters of all stored replies of a part. Each heartbeat has them. */
const MOST_SIZE = 300_000;
/** The name of the entry which says that a reply was not stored. */
const LOST = 'lost';

/** The replies that `withResult` has got, encrypted for the user of the worker. */
export class Replies {
  readonly #checkpoint: Checkpoint;
  readonly #earlier = new Map<string, Reply>();
  readonly #unused = new Set<string>();
  readonly #limit: number;
  #key: KeyObject | undefined;
  #size = 0;
  #isLost = false;

  /** @param share how many parts of the run may be running at the same time */
  constructor(checkpoint: Checkpoint, share = 1) {
    this.#limit = Math.min(MOST_SIZE, checkpointLimit(share) / 2);
    this.#checkpoint = checkpoint;
    for (const [name, text] of Object.entries(checkpoint.replies ?? {})) {
      this.#key ??= userKey();
      const reply = decrypt<Reply>(text, this.#key);
      this.#size += name.length + text.length;
      this.#isLost ||= reply === undefined;
      if (reply) this.#earlier.set(name, reply);
      this.#unused.add(name);
    }
  }

  /** Whether an earlier attempt has called a function that this one can't call. */
  get isLost(): boolean {
    return this.#isLost;
  }

  earlier(name: string): Reply | undefined {
    this.#unused.delete(name);
    return this.#earlier.get(name);
  }

  /** @param reply undefined if it can't be repeated */
  keep(name: string, reply: Reply | undefined): void {
    const replies = this.#checkpoint.replies ?? {};
    if (LOST in replies) return;
    this.#key ??= userKey();
    const { code, stdout = '', stderr = '' } = reply ?? {};
    const isPublic = reply && [stdout, stderr].every((text) => withoutCredentials(text) === text);
    const text = isPublic ? encrypt({ code, stdout, stderr }, publicKeyOf(this.#key)) : '';
    this.#size += name.length + text.length;
    this.#checkpoint.replies =
      isPublic && this.#size <= this.#limit ? Object.assign(replies, { [name]: text }) : { [LOST]: '' };
  }

  /** Notes that this attempt will not come to the replies whose names begin so. */
  passed(prefix: string): void {
    for (const name of this.#unused) this.#isLost ||= name.startsWith(prefix);
  }
}
