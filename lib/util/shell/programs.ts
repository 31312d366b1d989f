// The programs that run a part of their arguments or their input. docs/guide/commands.md lists them.
import { type Arguments, parseArguments, type Syntax } from './arguments.ts';

/** What one call of a program runs. */
export interface Runs {
  /** Shell scripts. */
  readonly scripts?: readonly string[];
  /** Program texts in its own language. */
  readonly texts?: readonly string[];
  /** Other commands, each as its words. */
  readonly commands?: readonly (readonly string[])[];
  /** Set if its standard input is a shell script or a program text. */
  readonly input?: 'script' | 'text';
}

export interface Program extends Syntax {
  runs(parsed: Arguments, words: readonly string[]): Runs;
}

const scriptsOrInput = (scripts: readonly string[]): Runs =>
  scripts.some(Boolean) ? { scripts } : { input: 'script' };
const textsOrInput = (texts: readonly string[]): Runs => (texts.length > 0 ? { texts } : { input: 'text' });

/** Runs the command that follows its own `leading` operands. Without a command, it starts a shell, as `sudo -i` does. */
const wrapper = (valued = '', leading = 0): Program => ({
  valued,
  leading,
  runs({ operands }) {
    const start = operands.findIndex((word, at) => at >= leading && !/^[\w\0]+=|^-$/.test(word));
    return start < 0 ? { input: 'script' } : { commands: [operands.slice(start)] };
  },
});

/** Continues with the entry `NAME SUBCOMMAND`. */
const subcommands = (name: string, valued: string): Program => ({
  valued,
  leading: 0,
  runs: ({ operands: [subcommand, ...rest] }) => ({ commands: [[`${name} ${subcommand}`, ...rest]] }),
});

/** Runs the text of an option, or a file, or else its input. With `leading: 0`, the first operand is such a file. */
const interpreter = (syntax: Syntax): Program => ({
  ...syntax,
  runs({ values, operands: [first = '-'] }) {
    const texts = values(syntax.code);
    if (syntax.leading === 0 && values(syntax.file).length > 0) return {};
    const hasFile =
      values(syntax.file).some((file) => file !== '-') || (syntax.leading === 0 && first !== '-');
    return hasFile ? { texts } : textsOrInput(texts);
  },
});

/** Runs the text of an option, or a file, or else its first operand. Its input is data. */
const filter = (syntax: Syntax): Program => ({
  ...syntax,
  runs({ values, operands }) {
    const texts = values(syntax.code);
    return { texts: texts.length + values(syntax.file).length > 0 ? texts : operands.slice(0, 1) };
  },
});

const SHELL: Program = {
  valued: '-o -O --rcfile --init-file',
  leading: 0,
  runs({ values, operands: [first = '-'] }) {
    if (values('-c').length > 0) return { scripts: [first] };
    return first === '-' || values('-s').length > 0 ? { input: 'script' } : {};
  },
};

export const isShell = (word: string | undefined): boolean => PROGRAMS.get(programName(word)) === SHELL;

/** The operands of ssh after the host. A leading variable holds options if `user@host` follows, or a host and a shell, su or sudo. */
function remoteCommand([first = '', ...rest]: readonly string[]): readonly string[] {
  const [second = '', third = ''] = rest;
  if (!/^\$\w+$/.test(first) || !/^[\w\0$.@-]+$/.test(second) || PROGRAMS.has(second)) return rest;
  const [command = ''] = third.split(' ');
  const isHost = /[^$]@/.test(second) || PROGRAMS.get(command) === SHELL || /^su(?:do)?$/.test(command);
  return isHost ? rest.slice(1) : rest;
}

function sshArguments(words: readonly string[]): Arguments {
  const valued = '-B -b -c -D -E -e -F -I -i -J -L -l -m -O -o -P -p -Q -R -S -W -w';
  // An option without a value stands for the options in a variable.
  return parseArguments(
    words.map((word) => (word === '$OPTIONS' ? '-q' : word)),
    { valued, leading: 1 },
  );
}

const LAUNCHERS: Readonly<Record<string, Program>> = {
  'sh|ash|bash|dash|ksh|zsh|$SHELL': SHELL,
  'su|runuser': {
    valued: '-c --command --session-command -u --user -g --group -G -s --shell -w',
    runs({ values, operands }) {
      if (values('-u --user').length > 0) return { commands: [operands] };
      const scripts = values('-c --command --session-command');
      if (scripts.length > 0 || !operands.includes('-c')) return scriptsOrInput(scripts);
      // In `su app -- -c SCRIPT`, the shell gets the option.
      return { commands: [['sh', ...operands.slice(operands.indexOf('-c'))]] };
    },
  },
  sg: { runs: ({ operands }) => scriptsOrInput(operands.filter((word) => word !== '-').slice(1, 2)) },
  script: { valued: '-c --command', runs: ({ values }) => scriptsOrInput(values('-c --command')) },
  flock: {
    valued: '-c --command -w --wait --timeout -E --conflict-exit-code',
    leading: 1,
    runs: ({ values, operands }) => ({ scripts: values('-c --command'), commands: [operands.slice(1)] }),
  },
  ssh: { runs: (_, words) => scriptsOrInput([remoteCommand(sshArguments(words).operands).join(' ')]) },
  // After another command, ssh may be a subcommand that takes its script as an option, as in `vagrant ssh -c`.
  'unlisted ssh': {
    valued: '--command',
    runs(parsed, words) {
      const { operands, values } = sshArguments(words);
      const scripts = [...parsed.values('--command'), remoteCommand(operands).join(' ')];
      return scriptsOrInput(scripts.some(Boolean) ? scripts : values('-c'));
    },
  },
  eval: { runs: (_, words) => ({ scripts: [words.join(' ')] }) },
  trap: { leading: 0, runs: ({ operands }) => ({ scripts: operands.slice(0, 1) }) },
  watch: {
    valued: '-n --interval -q --equexit',
    leading: 0,
    runs: ({ values, operands }) =>
      values('-x --exec').length > 0 ? { commands: [operands] } : { scripts: [operands.join(' ')] },
  },
  tmux: subcommands('tmux', '-f -L -S'),
  'tmux new|tmux new-session|tmux new-window': {
    valued: '-c -e -F -f -n -s -t -x -y',
    leading: 0,
    runs: ({ operands }) => (operands.length === 1 ? { scripts: operands } : { commands: [operands] }),
  },
  'at|batch|crontab': { runs: () => ({ input: 'script' }) },
};

const SUDO = wrapper('-u --user -g --group -C -D --chdir -h -p --prompt -R -r -T -t -U');

const WRAPPERS: Readonly<Record<string, Program>> = {
  'sudo|doas|$SUDO': {
    ...SUDO,
    // These options run nothing, so the input is a password.
    runs: (parsed, words) =>
      parsed.values('-v --validate -l --list').length > 0 ? {} : SUDO.runs(parsed, words),
  },
  env: wrapper('-u --unset -C --chdir'),
  'command|nohup|setsid|busybox|unshare|bundle exec': wrapper(),
  exec: wrapper('-a'),
  time: wrapper('-f --format -o --output'),
  'nice|ionice': wrapper('-n --adjustment -c --class --classdata'),
  stdbuf: wrapper('-i -o -e'),
  timeout: wrapper('-k --kill-after -s --signal', 1),
  'chroot|gosu': wrapper('--userspec --groups', 1),
  nsenter: wrapper('-t --target -S -G'),
  setpriv: wrapper('--reuid --regid --groups --inh-caps --ambient-caps --bounding-set'),
  sshpass: wrapper('-p -f -d -P'),
  'systemd-run': wrapper(
    '-u --unit -p --property -E --setenv -M -H --description --slice --uid --gid --working-directory --on-active --on-calendar',
  ),
  screen: {
    valued: '-c -e -h -Logfile -p -S -s -T -t',
    leading: 0,
    runs: ({ operands }) => ({ commands: [operands] }),
  },
  bundle: subcommands('bundle', ''),
  xargs: {
    valued: '-a -d -E -I -L -n -P -s --max-args --max-procs',
    attached: '-e -i -l',
    leading: 0,
    runs: ({ operands }) => ({ commands: [[...operands, '_']] }),
  },
  find: {
    runs: (_, words) => ({
      commands: words.flatMap((word, start) => {
        const end = words.findIndex((each, at) => at > start && /^[;+]$/.test(each));
        return /^-exec(?:dir)?$/.test(word) ? [words.slice(start + 1, end)] : [];
      }),
    }),
  },
  'docker|podman|docker-compose|docker compose|docker container': subcommands(
    'docker',
    '-H --host -c --context --config -f --file -p --project-name --project-directory --env-file --profile',
  ),
  'docker exec|docker run': {
    flags:
      '-d --detach -i --interactive -t --tty -T --no-TTY -P --publish-all -q --quiet --rm --init --privileged --read-only --no-deps --build --service-ports --remove-orphans --replace',
    leading: 0,
    runs({ values, operands }) {
      const command = [...values('--entrypoint').filter(Boolean), ...operands.slice(1)];
      // No command begins with an option: an unlisted flag has taken the image as its value.
      return { commands: [command[0]?.startsWith('-') && isShell(operands[0]) ? operands : command] };
    },
  },
  'kubectl|lxc|incus': {
    runs: (_, words) => ({
      commands: [words.includes('--') ? words.slice(words.indexOf('--') + 1) : ['_', ...words]],
    }),
  },
};

const INTERPRETERS: Readonly<Record<string, Program>> = {
  psql: interpreter({ code: '-c --command', file: '-f --file', valued: '-d -F -h -L -o -P -p -R -T -U -v' }),
  'mysql|mariadb': interpreter({
    code: '-e --execute --init-command',
    valued: '-D -h -P -S -u',
    attached: '-p',
  }),
  sqlite: {
    valued: '-cmd -init -separator -newline -nullvalue',
    runs: ({ values, operands }) => ({
      ...textsOrInput(operands.slice(1)),
      texts: [...values('-cmd'), ...operands.slice(1)],
    }),
  },
  'mongo|mongosh': interpreter({ code: '--eval', file: '--file' }),
  'redis-cli': {
    valued: '-a -h -n -p -s -u --user --pass --cacert --cert --key',
    leading: 0,
    runs: ({ operands: [command, text = ''] }) =>
      command === undefined ? { input: 'text' } : { texts: /^eval$/i.test(command) ? [text] : [] },
  },
  python: interpreter({ code: '-c', file: '-m', valued: '-W -X', leading: 0 }),
  node: interpreter({ code: '-e --eval -p --print -pe', valued: '-r --require --import', leading: 0 }),
  perl: interpreter({ code: '-e -E', valued: '-I', attached: '-C -F -i -M -m -x', leading: 0 }),
  ruby: interpreter({ code: '-e', valued: '-C -E -I -r', attached: '-F -i -x', leading: 0 }),
  php: interpreter({ code: '-r', file: '-f', valued: '-c -d', leading: 0 }),
  lua: interpreter({ code: '-e', valued: '-l', leading: 0 }),
  'expect|csh|tcsh|fish': interpreter({ code: '-c', leading: 0 }),
  erl: interpreter({ code: '-eval' }),
  'ftp|sftp': interpreter({}),
  'awk|gawk|mawk': filter({
    code: '-e --source',
    file: '-f --file',
    valued: '-F -i -v --assign',
    leading: 0,
  }),
  sed: filter({ code: '-e --expression', file: '-f --file', valued: '-l', attached: '-i' }),
  jq: filter({
    file: '-f --from-file',
    valued: '-L --indent',
    pairs: '--arg --argjson --slurpfile --rawfile',
  }),
  yq: {
    valued: '-o -p -I',
    pairs: '--arg --argjson',
    runs: ({ operands }) => ({
      texts: operands.filter((word) => !/^(?:ea?|eval(?:-all)?)$/.test(word)).slice(0, 1),
    }),
  },
  rabbitmqctl: subcommands('rabbitmqctl', '-n --node -t --timeout'),
  'rabbitmqctl eval': {
    valued: '-n --node -t --timeout',
    runs: ({ operands }) => textsOrInput(operands.slice(0, 1)),
  },
};

export const PROGRAMS: ReadonlyMap<string, Program> = new Map(
  Object.entries({ ...LAUNCHERS, ...WRAPPERS, ...INTERPRETERS }).flatMap(([names, program]) =>
    names.split('|').map((name) => [name, program] as const),
  ),
);

/** A command word without its directory and version: `/usr/bin/python3.11` is `python`. `_` is a value, such as a version. */
export function programName(word = ''): string {
  return word.slice(word.lastIndexOf('/') + 1).replace(/(?<=[a-z])[\d._]+$/, '');
}
