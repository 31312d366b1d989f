/** What is special in each kind of glob. */
const WILDCARDS = {
  /** Only `*`. */
  star: /(\*+)/,
  /** `*` and `?`, as in OpenSSH. */
  simple: /(\*+|\?)/,
  /** Also `[abc]`, `[a-c]` and `[!abc]`, as in Python's fnmatch. */
  sets: /(\*+|\?|\[!?\]?[^\]]*\])/,
  /** As in rsync: only `**` matches a slash, and a backslash escapes. */
  paths: /(\*\*\/?|[*?]|\[[^\]/]+\]|\\.)/su,
};
type Dialect = keyof typeof WILDCARDS;

const IN_PATH: Readonly<Record<string, string>> = {
  '**/': '(?:.*/)?',
  '**': '.*',
  '*': '[^/]*',
  '?': '[^/]',
};

/** Matches whole names. @throws SyntaxError for a range that begins after its end */
export function globRegex(glob: string, dialect: Dialect = 'simple'): RegExp {
  return new RegExp(`^${globSource(glob, dialect)}$`, 'su');
}

/** The source of a regular expression with the flags `s` and `u`. */
export function globSource(glob: string, dialect: Dialect): string {
  const translate = dialect === 'paths' ? inPath : inName;
  const parts = glob.split(WILDCARDS[dialect]);
  return parts.map((part, at) => (at % 2 === 0 ? escapeRegex(part) : translate(part))).join('');
}

/** Unlike `RegExp.escape`, it keeps letters readable, because an error may show the pattern. */
function escapeRegex(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&');
}

function inName(wildcard: string): string {
  if (!wildcard.startsWith('[')) return wildcard === '?' ? '.' : '.*';
  const [, not, set] = /^\[(!?)(.*)\]$/s.exec(wildcard) ?? [];
  return set ? `[${not ? '^' : ''}${set.replace(/[\\\]^]/g, '\\$&')}]` : escapeRegex(wildcard);
}

function inPath(wildcard: string): string {
  if (wildcard.startsWith('[')) return `(?!/)${wildcard.replace(/^\[!/, '[^')}`;
  return IN_PATH[wildcard] ?? escapeRegex(wildcard.slice(1));
}
