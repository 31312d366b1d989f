import type { Removed } from './edits.ts';

/** The global parameter with the record of what ts-play made. It belongs to one cluster, and no variable sets it. */
export const MADE_PARAMETER = 'ts-play-made';

/** Whether a global parameter is a part of that record. */
export const isRecordPart = (name: unknown): boolean => String(name).replace(/-\d+$/, '') === MADE_PARAMETER;

/** Something in a cluster that a variable can make: an entity, or a property that an entity need not have. */
export type ManagedItem =
  | Removed
  | { readonly what: 'user_tag'; readonly user: string; readonly name: string }
  | { readonly what: 'vhost_tag' | 'vhost_limit'; readonly vhost: string; readonly name: string }
  | { readonly what: 'vhost_description' | 'default_queue_type'; readonly vhost: string }
  | { readonly what: 'feature_flag'; readonly name: string };
