import type { Command } from 'commander';
import type { Output } from '../report/options.ts';
import type { Shipped } from './shipped.ts';

/** What a command gets when it is added to the program. */
export interface CommandContext {
  readonly shipped: Shipped;
  /** All words of the command line, beginning with the command's name. */
  readonly args: readonly string[];
  /** Sets the exit code of the process: see `EXIT`. Without a call it is 0. */
  exit(code: number): void;
  /** Runs another command line. @returns its exit code */
  run(args: readonly string[]): Promise<number>;
  /** Adds all commands to another program. `used` is the one that is needed with its options. */
  addCommands(program: Command, used: string | undefined): Promise<void>;
}

/** The flags of `ts-play PLAYBOOK`, as commander gives them. */
export interface RunFlags {
  readonly inventory?: readonly string[];
  readonly limit?: string;
  readonly role: readonly string[];
  readonly tags: readonly string[];
  readonly skipTags: readonly string[];
  readonly check?: boolean;
  readonly startAtTask?: string;
  readonly step?: boolean;
  /** The number or the journal of a run. */
  readonly resume?: string;
  readonly diff?: boolean;
  readonly extraVars: readonly string[];
  readonly forks?: number;
  readonly user?: string;
  readonly privateKey?: string;
  readonly askPass?: boolean;
  readonly become?: boolean;
  readonly becomeUser?: string;
  readonly becomeMethod?: string;
  readonly askBecomePass?: boolean;
  readonly acceptNew?: boolean;
  readonly wait?: boolean;
  readonly follow?: boolean;
  readonly verbose: number;
  readonly output?: Output;
  /** False with `--no-write`. */
  readonly write: boolean;
  readonly listHosts?: boolean;
  readonly listTasks?: boolean;
  readonly syntaxCheck?: boolean;
  /** The file for the HTML page of the run. */
  readonly report?: string;
  /** The file for the JUnit report of the run. */
  readonly junit?: string;
  /** Only a setting: the folder for journals, or false. */
  readonly journal?: string | false;
  /** Set by `ts-play drift`. */
  readonly drift?: boolean;
}
