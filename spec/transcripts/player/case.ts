import type { Playbook, RunResult } from '../../../lib/index.ts';
import type { RequestContext, RunRequest } from '../../../roles/program/project.ts';

/** What a case can do. Its working directory is a new project. */
export interface Session {
  readonly folder: string;
  /** The inventory, the connections and the listener, for the functions of `ts-play/project`. */
  readonly context: RequestContext;
  /** Writes a heading, and fails unless the run ends with the exit code. An invalid input counts as 1. */
  step(title: string, exitCode: number, run: () => Promise<Pick<RunResult, 'exitCode'>>): Promise<void>;
  /** A step that runs a playbook. */
  run(title: string, playbook: Playbook, exitCode?: number, request?: Partial<RunRequest>): Promise<void>;
  /** A dry run with diffs, and then a real run. */
  checkAndRun(playbook: Playbook, exitCodes?: readonly [check: number, run: number]): Promise<void>;
}

/** The runs of one transcript. */
export interface Case {
  /** Default: `web1`. */
  readonly hosts?: readonly string[];
  /** A script that prepares each host before a recording. `$1` is the name of the host. */
  readonly given?: string;
  /** Directories whose content is in the `/srv` of each host before that script. */
  readonly files?: readonly string[];
  play(session: Session): Promise<void>;
}
