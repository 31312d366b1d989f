// Who reads a text of which reader.ts can't tell from its command alone. The whole script and its other values decide: without
// a sign of code, the text is data.
import type { Quoted, Reader } from './reader.ts';

const word = (names: string) => new RegExp(`(?:^|[\\s;&|(/])(?:${names})(?![\\w./-])`);

/** Programs with a language of their own, in which a value would need other quotes. */
const INTERPRETER = word(
  'psql|mysql|mariadb|sqlite3|python[\\d.]*|perl|ruby|node|php|lua|[gm]?awk|sed|jq|erl|rabbitmqctl\\s+eval|redis-cli|mongo(?:sh)?|expect|s?ftp',
);
/** Programs and options that pass a text to a shell in ways of their own. */
const LAUNCHER = word(
  '(?:ba|da|z|k|a|c|tc|fi)?sh|ssh|su|runuser|eval|at|batch|crontab|xargs|watch|tmux|screen|parallel|chroot|--(?:run|command|cmd|exec|script)',
);
const CODE_OPTION = /(?:^|\s)-[a-z]*c\s+$/;
const NAMES_USERS = word('useradd|usermod');
const COMMANDS =
  /^\s*(?:#!|Exec\w+=|(?:sudo|echo|printf|rm|cd|cat|mkdir|touch|cp|mv|ls|ln|test|exec|export|chmod|chown|systemctl|kill|git|curl|tar|apt(?:-get)?|dnf|\.?\/\S+)\s)|&&|\|\|/m;
const RUNS_TEXT = /\beval\s|\b(?:sh|bash|ssh|su|trap)\s[^\n]*\$|\|\s*(?:sudo\s+)?(?:ba|da)?sh\b/;
const FILE = /(?:(?<![\d<])>>?|\btee\s+(?:-a\s+)?)\s*["']?([^\s;&|<>()"']+)/;
const SCRIPT_FILE =
  /\.(?:sh|bash|local|service|env)$|rc$|\/s?bin\/|cron|profile|\/(?:default|sysconfig|init\.d)\//;
const TEXT_FILE =
  /\.(?:txt|log|md|html?|conf|cfg|cnf|ini|list|properties|json|ya?ml|toml|xml|csv)$|motd|^\/dev\//;

/** @param script all of the code, with the values that are known */
export function guessReader({ before, content, text, after }: Quoted, script: string): Reader {
  const own = /[^;&|]*$/.exec(before.replaceAll(/\d?>&\d/g, ''))?.[0] ?? '';
  const pipeline = `${own} ${/^(?:[^;&\n]|(?<=>)&)*/.exec(after)?.[0]}`;
  if (LAUNCHER.test(pipeline)) return 'unknown';
  if (INTERPRETER.test(pipeline)) return isInString(content) || word('sed').test(own) ? 'program' : 'unknown';
  const file = FILE.exec(pipeline)?.[1];
  if (file !== undefined) {
    if (SCRIPT_FILE.test(file) || isRun(file, script)) return 'unknown';
    if (TEXT_FILE.test(file)) return 'data';
    // A shell may read it as a file of settings.
    if (/^\s*[A-Z_][A-Z\d_]*=\S*$/.test(content.slice(content.lastIndexOf('\n') + 1))) return 'unknown';
  }
  if (COMMANDS.test(text) || RUNS_TEXT.test(script)) return 'unknown';
  if (CODE_OPTION.test(own) && !NAMES_USERS.test(own)) return 'unknown';
  const [, exported, name] = /^\s*(export\s+|local\s+|readonly\s+)?(\w+)=$/.exec(own) ?? [];
  if (name === undefined || /^export/.test(exported ?? '') || /^[ \t]+[\w/]/.test(after)) return 'data';
  // Code that this script does not contain may run the variable.
  const use = `\\$\\{?${name}\\b`;
  return new RegExp(use).test(after) && !new RegExp(`(?:^|[;&|\\n])\\s*${use}`).test(after)
    ? 'data'
    : 'unknown';
}

/** Whether a here-document is the text of a shell script. */
export function isScriptText({ before, text }: Quoted): boolean {
  const [first] = /^\s*#!.*/.exec(text) ?? [];
  return first === undefined
    ? /\.(?:ba)?sh$/.test(FILE.exec(before)?.[1] ?? '')
    : /\b(?:ba|da)?sh\b/.test(first);
}

function isInString(content: string): boolean {
  return /['"]/.test(content.replaceAll(/'[^']*'|"[^"]*"/g, ''));
}

function isRun(file: string, script: string): boolean {
  return script
    .split(file)
    .slice(0, -1)
    .some((start) =>
      /(?:^|[;&|\n(])\s*(?:sudo\s+)?(?:(?:(?:ba|da)?sh|\.|source|chmod\s+\S*[x75]\S*)\s+(?:-\w+\s+)*)?"?(?:\.\/)?$/.test(
        start,
      ),
    );
}
