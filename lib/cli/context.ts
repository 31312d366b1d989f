import type { Command } from 'commander';
import type { RunRequest } from '../model/results/run-request.ts';
import type { Output } from '../report/options.ts';
import type { TemporalFlags } from './options/temporal-options.ts';
import type { VaultFlags } from './options/vault-options.ts';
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

/** The flags of `ts-play PLAYBOOK`, as commander gives them. Most are fields of the request. */
export interface RunFlags extends Omit<RunRequest, 'playbook' | keyof VaultFlags>, VaultFlags, TemporalFlags {
  readonly role?: readonly string[];
  readonly step?: boolean;
  readonly verbose?: number;
  readonly output?: Output | 'ansible';
  readonly listHosts?: boolean;
  readonly listTasks?: boolean;
  readonly listTags?: boolean;
  readonly syntaxCheck?: boolean;
}
