/** What every module returns. */
export interface ModuleResult {
  readonly changed: boolean;
  readonly failed: boolean;
  readonly skipped?: boolean;
  readonly msg?: string;
  readonly [field: string]: unknown;
}

/** How the result of a module counts. */
export interface Verdicts<Result> {
  /** Whether it has changed something. Default: its field `changed`. With `false`, the task counts as read-only. */
  readonly changedWhen?: boolean | ((result: Result) => boolean) | undefined;
  /** Whether it has failed. Default: its field `failed`. A module that gives no result always fails. */
  readonly failedWhen?: false | ((result: Result) => boolean) | undefined;
}

/** What host/runner.py says about one module. */
export interface Answer {
  /** Why no module has run. */
  readonly problem?: 'python' | 'cache';
  readonly result?: Readonly<Record<string, unknown>> | null;
  readonly failed?: boolean;
  readonly code?: number;
  /** What the module has printed beside its result. */
  readonly stdout?: string;
  readonly stderr?: string;
  /** The values of `no_log` options, unless the module has masked them. */
  readonly noLog?: readonly string[];
  /** The interpreter. */
  readonly python?: string;
}
