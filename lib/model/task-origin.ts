/** Where a task stands in its playbook. A task type uses it to recognize its own work of an earlier run. */
export interface TaskOrigin {
  /** The host that the task changes. */
  readonly target: string;
  /** Names the playbook, play, role, step and host. Undefined if another task list of the playbook has the same names. */
  readonly list: string | undefined;
  /** The other tasks of the list, also if tags exclude them. */
  readonly others: readonly { readonly type: string; readonly isReadable: boolean; want(): unknown }[];
}
