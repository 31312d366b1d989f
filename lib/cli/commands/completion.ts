import { Argument, Command } from 'commander';
import { SCRIPTS, type Shell } from '../completion/scripts.ts';

/** `ts-play completion`. */
export function completionCommand(): Command {
  return new Command('completion')
    .addArgument(new Argument('<shell>').choices(Object.keys(SCRIPTS)))
    .addHelpText(
      'after',
      /* verbatim */ `
Add it to the configuration of your shell:
  bash, in ~/.bashrc:                eval "$(ts-play completion bash)"
  zsh, in ~/.zshrc after compinit:   eval "$(ts-play completion zsh)"
  fish, in ~/.config/fish/config.fish:  ts-play completion fish | source

If ts-play is installed only in a project: npx ts-play completion bash > ~/.ts-play-completion,
then source that file instead. Completion works only for the command ts-play, so add node_modules/.bin to PATH.`,
    )
    .action((shell: Shell) => {
      process.stdout.write(SCRIPTS[shell]);
    });
}
