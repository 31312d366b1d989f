import type { Resource } from './resource.ts';

/** An earlier task on the same host that check mode did not apply, and what it manages. */
export interface Pending {
  readonly task: string;
  /** The name of its task type, as in `file`. */
  readonly type?: string;
  /** Its resources, and then what it leaves. Read them with `predicted`. */
  readonly resources?: readonly Resource[] | undefined;
}
