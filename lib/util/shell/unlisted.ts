// Any program, script or function can wrap a launcher, as in `retry ssh web …`. This file finds such launchers among its arguments.
import { PROGRAM_LOOKUP } from './commands.ts';
import { isShell, PROGRAMS, programName } from './programs.ts';

/** How certain it is that a text is code, if the table of programs does not say so. */
export type Guess = 'likely' | 'doubtful';

/** A command that the arguments of another command may contain. */
export interface Wrapped {
  readonly words: readonly string[];
  readonly guess: Guess;
}

const names = (list: string): RegExp => new RegExp(`^(?:${list.trim().split(/\s+/).join('|')})$`);

/** In the arguments of these commands, `ssh` or `bash` names a service, package, file or user. */
const TAKES_NAMES = names(String.raw`
  for case select test \[\[? echo printf logger mail wall [ef]?grep find ls cat tee cp mv rm ln mkdir touch install chmod chown tar zip
  rsync scp curl wget useradd usermod adduser chsh gpasswd ufw ip6?tables nft firewall-cmd fail2ban-client semanage systemctl service
  journalctl apt apt-get apk dnf yum zypper ansible(?:-\w+)? helm consul`);
/** The `eval` subcommand of these programs does not take shell code. */
const HAS_OWN_EVAL = names(String.raw`wp drush nix opa deno cue pkl nomad emqx \w+ctl _`);
const RUNS_ARGUMENTS = names(String.raw`
  \w*retry\w* try run (?:run|with|as)[-_][\w-]+ builtin chronic eatmydata fakeroot proxychains torsocks strace taskset chrt su-exec`);
const HAS_SSH_SUBCOMMAND = names(
  'tsh gcloud vagrant minikube docker-machine tailscale juju bosh cf fly flyctl',
);
/** Subcommands that print code for the named shell. */
const TAKES_SHELL_NAME = names(String.raw`[\w-]*completions? hook init activate`);
const LAUNCHER = names('ssh su runuser sg flock');

/** The commands that these words may run, outermost first. */
export function wrappedCommands(words: readonly string[]): readonly Wrapped[] {
  const lookedUp = PROGRAM_LOOKUP.exec(words[0] ?? '')?.[1];
  if (lookedUp) return [{ words: [lookedUp, ...words.slice(1)], guess: 'likely' }];
  const name = programName(words[0]);
  if (TAKES_NAMES.test(name)) return [];
  const firstOperand = words.findIndex((word, at) => at > 0 && !/^[-\d]|^_$/.test(word));
  // As in `retry ufw allow ssh`. Directly before a launcher, such a name is rather a user or a container.
  const wrapsNames = TAKES_NAMES.test(programName(words[firstOperand])) && !words.includes('--');
  return words.flatMap((word, at) => {
    if (at === 0 || (wrapsNames && at > firstOperand + 1) || !/^[^/]+$|bin\/[^/]+$/.test(word)) return [];
    const guess = guessAt(words, at, at === firstOperand);
    const command = programName(word) === 'ssh' ? 'unlisted ssh' : word;
    return guess ? { words: [command, ...words.slice(at + 1)], guess } : [];
  });
}

function guessAt(words: readonly string[], at: number, isFirstOperand: boolean): Guess | undefined {
  const [wrapper = '', previous = '', word = '', next = ''] = [words[0], ...words.slice(at - 1)];
  const [wrapperName, name] = [programName(wrapper), programName(word)];
  const isWrapper = RUNS_ARGUMENTS.test(wrapperName);
  const hasScriptOption = words.slice(at).some((each) => /^-[a-z]*c$/.test(each));
  // These words are more often a subcommand or a name.
  if (/^(?:watch|at|batch)$/.test(name) || (/^(?:sg|script)$/.test(name) && !hasScriptOption))
    return undefined;
  if (TAKES_SHELL_NAME.test(previous) && isShell(word) && !hasScriptOption && !words.includes('exec'))
    return undefined;
  if (PROGRAMS.has(name) && isWrapper && isFirstOperand) return 'likely';
  if (name === 'eval' || name === 'trap') {
    const canBeFunction =
      /^[\w-]+$/.test(wrapper) && !PROGRAMS.has(wrapperName) && !HAS_OWN_EVAL.test(wrapper);
    return canBeFunction && isFirstOperand ? 'doubtful' : undefined;
  }
  if (PROGRAMS.has(name) && previous === '--') return 'likely';
  if (!isShell(word) && !LAUNCHER.test(name)) return undefined;
  if (/^(?:-m?s|--shell)$/.test(previous) && isShell(word) && word.startsWith('/')) return undefined;
  if (isWrapper || words.slice(0, at).some((each) => /^(?:--|exec|sudo)$/.test(each))) return 'likely';
  // As in `--type ssh --name web`: ssh has no long options.
  if (
    name === 'ssh' &&
    !HAS_SSH_SUBCOMMAND.test(wrapperName) &&
    /^--[\w-]+$/.test(previous) &&
    /^--\w/.test(next)
  )
    return undefined;
  const isLikely =
    name === 'ssh'
      ? HAS_SSH_SUBCOMMAND.test(wrapperName) || /@|^-[iop]$/.test(next)
      : !previous.startsWith('-') || hasScriptOption;
  return isLikely ? 'likely' : 'doubtful';
}
