/** @internal One resource of a built-in type that `pruned` can remove. Records on hosts contain the fields, so their form and order must stay. */
export interface Removable<State = unknown> {
  /** The task that removes it. */
  readonly type:
    | 'path'
    | 'user'
    | 'group'
    | 'member'
    | 'key'
    | 'line'
    | 'textBlock'
    | 'cron'
    | 'service'
    | 'firewall'
    | 'script';
  /** The first identifies its record, and a task that has any of them manages the resource. */
  readonly names: readonly string[];
  /** The arguments of the task that removes it. */
  readonly want: Readonly<Record<string, unknown>>;
  /** For messages. Default: the task's title. */
  readonly label?: string;
  /** Whether these changes create it. */
  isCreated(
    changes: readonly { readonly what: string; readonly from?: string | undefined }[],
    state: State,
  ): boolean;
}
