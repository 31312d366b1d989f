// Who reads a quoted text or a here-document: another shell, for which a value needs quotes of its own, or a program that takes data.

/** `program`: the value is in a string of another language. `unknown` if the text may be code or data. */
export type Reader = 'shell' | 'data' | 'program' | 'unknown';

/** A quoted text with a hole in it, and its surroundings. */
export interface Quoted {
  /** The line up to the opening quote. */
  readonly before: string;
  /** The text from there to the hole. */
  readonly content: string;
  /** The text between the quotes. */
  readonly text: string;
  /** The code behind the closing quote. */
  readonly after: string;
  /** Whether the command's output is that of a command substitution. */
  readonly isCaptured: boolean;
}

const SHELL = '(?:ba|da|z|k|a)?sh|su|runuser|"?\\$SHELL"?';
/** Up to the host. These options take an argument. */
const SSH =
  'ssh(?:\\s+-\\w*[BbcDEeFIiJLlmOoPpQRSWw]\\s+\\S+|\\s+-\\S*[^BbcDEeFIiJLlmOoPpQRSWw\\s])*\\s+[^-\\s]\\S*';
const command = (pattern: string) => new RegExp(`(?:^|[\\s;&|(/])(?:${pattern})$`);

/** The text before an argument that another shell reads as code. */
const BEFORE_CODE = command(
  [
    `(?:${SHELL}|flock|sg)\\s(?:[^;&|]*\\s)?(?:-[a-z]*c[a-z]*\\s+(?:--\\s+)?|--command[=\\s]|<<<\\s*)`,
    'trap\\s+(?:--\\s+)?',
    `(?:eval|${SSH})\\s[^;&|<>]*`,
  ].join('|'),
);
const MAYBE_CODE = command('(?:-[a-z]*c\\s+|<<<\\s*|(?:watch|tmux|screen|parallel)\\s[^;&|]*)');
const READS_CODE = command(
  `(?:(?:${SHELL})(?:\\s+-[a-z]*)*|${SSH}(?:\\s+(?:sudo\\s+)?(?:${SHELL})(?:\\s+-s)?)?)\\s*<<.*`,
);
const PIPES_CODE = new RegExp(
  `^[^;&|\\n]*\\|\\s*(?:sudo\\s+)?(?:\\S*/)?(?:(?:${SHELL})(?:\\s+-[a-z]*)*\\s*(?:$|[\\n;&|)])|(?:at|crontab)\\s)`,
);
const PRINTS = command('(?:echo|printf)\\s[^;&|]*');
const TAKES_DATA = command('(?:logger|grep|curl|test|\\[|mkdir|touch|rm|cp|mv|ln|cat|cd)\\s[^;&|]*');
/** A hole in a name is `_`. */
const MAYBE_SCRIPT = /(?:^|\/)_|\.(?:sh|bash|local)$|rc$|bin\/|cron|profile|env|init|\.d\//;

export function readerOfText({ before, text, after, isCaptured }: Quoted): Reader {
  if (BEFORE_CODE.test(before)) return 'shell';
  // A name or a path is no command by itself.
  const isWord = !/[\s=;]/.test(text);
  if (PRINTS.test(before)) {
    if (PIPES_CODE.test(after)) return 'shell';
    const isKept = isCaptured || /^[^;&\n]*(?:\||>(?!&))/.test(after) || />(?!&)[^;&|]*$/.test(before);
    return isWord || !isKept || (!isCaptured && !/[=;]/.test(text) && isForTextFile(after))
      ? 'data'
      : 'unknown';
  }
  return TAKES_DATA.test(before) || (isWord && !MAYBE_CODE.test(before)) ? 'data' : 'unknown';
}

/** Whether the command writes to a file whose name is known, is not that of a script, and does not come again. */
function isForTextFile(after: string): boolean {
  const [whole = '', file] = /^[^;&|\n>]*>>?\s*([\w./-]+)(?=$|[\s;&])/.exec(after) ?? [];
  return file !== undefined && !MAYBE_SCRIPT.test(file) && !after.slice(whole.length).includes(file);
}

/** @param line the one that announces the here-document */
export function isDocumentForShell(line: string): boolean {
  return READS_CODE.test(line) || PIPES_CODE.test(line.slice(line.lastIndexOf('<<')));
}
