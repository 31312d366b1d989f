import type { Command } from 'commander';
import { loadAnsibleCommand } from '../extras/ansible/index.ts';
import { loadDemoCommand, loadLabCommand } from '../extras/lab/index.ts';
import { loadAttachCommand, loadWorkerCommand } from '../extras/temporal/index.ts';
import type { CommandContext } from './context.ts';
import { groupOfCommand, withFoldedHelp } from './options/help.ts';
import type { Shipped } from './shipped.ts';

/** A command such as `ts-play lab`. Its code is loaded only when it is the one that is used. */
export interface CommandEntry {
  readonly name: string;
  /** One line for `ts-play --help`; undefined if this program does not have the command. */
  description(shipped: Shipped): string | undefined;
  load(): Promise<(context: CommandContext) => Command>;
  /** Not in the help: only programs call it. */
  readonly hidden?: true;
}

/** All commands except the one that runs a playbook, in the order of `ts-play --help`. Each is a file in `commands/`, here or in an extra. */
export const COMMANDS: readonly CommandEntry[] = [
  {
    name: 'exec',
    description: () => 'runs a command on hosts: ts-play exec web -i inventory.yml -- uptime',
    load: async () => (await import('./commands/ad-hoc/exec.ts')).execCommand,
  },
  {
    name: 'ping',
    description: () => 'checks whether hosts can be used: login, become and a shell',
    load: async () => (await import('./commands/ad-hoc/ping.ts')).pingCommand,
  },
  {
    name: 'facts',
    description: () => 'shows the operating system, CPU, memory, disks and network of hosts',
    load: async () => (await import('./commands/ad-hoc/facts.ts')).factsCommand,
  },
  {
    name: 'copy',
    description: () => 'copies a file or a directory to hosts',
    load: async () => (await import('./commands/ad-hoc/copy.ts')).copyCommand,
  },
  {
    name: 'fetch',
    description: () => 'copies a file from each host to this machine',
    load: async () => (await import('./commands/ad-hoc/fetch.ts')).fetchCommand,
  },
  {
    name: 'pending-handlers',
    description: () => 'lists, runs or drops the handlers that failed runs have left on hosts',
    load: async () => (await import('./commands/ad-hoc/pending-handlers.ts')).pendingHandlersCommand,
  },
  {
    name: 'pruned-blocks',
    description: () => 'lists the pruned blocks of hosts, and removes or forgets one',
    load: async () => (await import('./commands/ad-hoc/pruned-blocks.ts')).prunedBlocksCommand,
  },
  {
    name: 'drift',
    description: () => 'lists the hosts that differ from the desired state; exit code 2 if there are any',
    load: async () => (await import('./commands/drift.ts')).driftCommand,
  },
  {
    name: 'plan',
    description: () =>
      'saves what a playbook would change: ts-play plan site.ts -i inventory.yml -o plan.json',
    load: async () => (await import('./commands/plan.ts')).planCommand,
  },
  {
    name: 'apply',
    description: () => 'makes the changes of a plan: ts-play apply plan.json',
    load: async () => (await import('./commands/apply.ts')).applyCommand,
  },
  {
    name: 'inventory',
    description: () => 'shows groups, hosts and variables, and where a variable is set',
    load: async () => (await import('./commands/inventory.ts')).inventoryCommand,
  },
  {
    name: 'vault',
    description: () => 'encrypts and decrypts files and values, as ansible-vault does',
    load: async () => (await import('./commands/vault.ts')).vaultCommand,
  },
  {
    name: 'runs',
    description: () => 'lists the last runs',
    load: async () => (await import('./commands/journal/runs.ts')).runsCommand,
  },
  {
    name: 'show',
    description: () => 'shows a run again, or a plan: ts-play show 42 -v',
    load: async () => (await import('./commands/journal/show.ts')).showCommand,
  },
  {
    name: 'resume',
    description: () => 'continues a run that failed or was interrupted: ts-play resume 42',
    load: async () => (await import('./commands/journal/resume.ts')).resumeCommand,
  },
  {
    name: 'undo',
    description: () => 'rolls back the changes of a run: ts-play undo 42',
    load: async () => (await import('./commands/journal/undo.ts')).undoCommand,
  },
  {
    name: 'report',
    description: () => 'shows a run as one HTML page: ts-play report 42 -o run.html',
    load: async () => (await import('./commands/journal/report.ts')).reportCommand,
  },
  {
    name: 'worker',
    description: () =>
      'serves runs of this project from a Temporal server: ts-play worker --temporal HOST:PORT',
    load: loadWorkerCommand,
  },
  {
    name: 'attach',
    description: () => 'follows a run on Temporal: ts-play attach ID',
    load: loadAttachCommand,
  },
  {
    name: 'init',
    description: () => 'creates a small project: an inventory, a playbook, a role and its spec',
    load: async () => (await import('./commands/init.ts')).initCommand,
  },
  {
    name: 'schema',
    description: () => 'prints the JSON Schema of inventories, with the variables of your roles, for editors',
    load: async () => (await import('./commands/schema.ts')).schemaCommand,
  },
  {
    name: 'types',
    description: () =>
      "writes the types of the variables in roles' YAML files and in the inventory, for editors",
    load: async () => (await import('./commands/types.ts')).typesCommand,
  },
  {
    name: 'ansible',
    description: () => "writes the types of Ansible's modules: ts-play ansible add MODULE",
    load: loadAnsibleCommand,
  },
  {
    name: 'completion',
    description: () => 'prints the completion script for bash, zsh or fish',
    load: async () => (await import('./commands/completion.ts')).completionCommand,
  },
  {
    name: 'complete',
    description: () => 'prints the words that can complete a command line',
    load: async () => (await import('./commands/complete.ts')).completeCommand,
    hidden: true,
  },
  {
    name: 'lint',
    description: () =>
      'checks the design of a cluster without contacting its hosts; exit code 2 if it finds errors',
    load: async () => (await import('./commands/lint.ts')).lintCommand,
  },
  {
    name: 'lab',
    description: () => 'boots real systemd hosts on this machine, for experiments',
    load: loadLabCommand,
  },
  {
    name: 'demo',
    description: ({ demo }) => demo?.description,
    load: loadDemoCommand,
  },
];

/** Adds the commands to the program: the one that is used with its options, the others only for the help. */
export async function addCommands(
  program: Command,
  used: string | undefined,
  given: Omit<CommandContext, 'addCommands'>,
): Promise<void> {
  const context: CommandContext = {
    ...given,
    addCommands: (other, needed) => addCommands(other, needed, given),
  };
  for (const { name, description, load, hidden = false } of COMMANDS) {
    const line = description(context.shipped);
    if (line === undefined) continue;
    if (name === used)
      program.addCommand(withFoldedHelp(withSubcommandHint((await load())(context).description(line))), {
        hidden,
      });
    else program.command(name, { hidden }).description(line).helpGroup(groupOfCommand(name));
  }
}

/** Lists the subcommands after a usage error, such as an unknown subcommand. */
function withSubcommandHint(command: Command): Command {
  const names = command
    .createHelp()
    .visibleCommands(command)
    .map((each) => each.name());
  if (names.length === 0) return command;
  return command.showHelpAfterError(`The subcommands of ${command.name()} are: ${names.join(', ')}`);
}
