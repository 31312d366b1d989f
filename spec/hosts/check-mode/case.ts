/** A random playbook and the state of the host before it, as plain data: it can be printed, and made smaller. */
export interface Case {
  /** Shell commands that create the state of the host before the first run. Each may fail. */
  readonly start: readonly string[];
  readonly tasks: readonly TaskCase[];
  readonly tags?: readonly string[];
  readonly skipTags?: readonly string[];
}

/** A task as data. A script is a string here, and a secret is `{ secret: '…' }`. */
export interface TaskCase {
  /** The name of its function, as in `file`. */
  readonly type: string;
  readonly want: Readonly<Record<string, unknown>>;
  readonly notify?: readonly string[];
  readonly tags?: readonly string[];
  readonly as?: string;
  /** Tasks with a higher number are in a later step, role or play. */
  readonly stage: 0 | 1 | 2 | 3;
}

/** The case as a person would write it. */
export function printed({ start, tasks, tags, skipTags }: Case): string {
  const options = (task: TaskCase) => {
    const { notify, tags: own, as } = task;
    const given = JSON.stringify({ notify, tags: own, as });
    return given === '{}' ? '' : `, ${given}`;
  };
  return [
    ...start.map((line) => `  $ ${line}`),
    ...tasks.map((task) => `  ${task.stage}: ${task.type}(${JSON.stringify(task.want)}${options(task)})`),
    ...(tags ? [`  --tags ${tags.join(',')}`] : []),
    ...(skipTags ? [`  --skip-tags ${skipTags.join(',')}`] : []),
  ].join('\n');
}
