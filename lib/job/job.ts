import type { execute } from '../features/run.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import type { RunStart } from '../model/results/recorded-run.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import type { RunDocument } from '../report/documents.ts';
import type { RunOptions } from '../run/options.ts';

/** What a request names, loaded. `run`, `prepare` and `lintPlaybook` take its playbook and its options. */
export interface Project {
  /** With the settings of the project. */
  readonly request: RunRequest;
  /** The loaded playbook. */
  readonly playbook: Playbook | ParametricPlaybook;
  readonly options: RunOptions;
}

/** A request that is ready to be performed. */
export interface Job extends Project {
  /** Without the settings, which may have changed when the request is used again. */
  readonly asked: RunRequest;
  /** For plans and relayed rollbacks: runs the playbook instead of {@link execute}. */
  readonly execute?: typeof execute;
  /** For a job that depends on the hosts: returns what replaces its own fields. `read` performs a job without any output. */
  readonly select?: (
    read: (job: Job, onEvent: NonNullable<RunOptions['onEvent']>) => ReturnType<typeof execute>,
  ) => Promise<Pick<Job, 'playbook' | 'execute'>>;
  /** Files that describe the run, in addition to those of the request. */
  readonly documents?: readonly RunDocument[];
  readonly appliesPlan?: boolean;
  /** The plan that the job applies. */
  readonly planFile?: string;
  /** Identifies the plan, if the job applies it with a limit. */
  readonly partOfPlan?: string | undefined;
  /** Where workers run the job, for its journal. */
  readonly temporal?: RunStart['temporal'];
  /** The request for an executor, if the checks before the run are done, or are left to it. */
  readonly checked?: RunRequest;
}
