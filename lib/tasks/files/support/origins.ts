import type { Fact } from '../../../model/fact.ts';
import { lines, sh } from '../../../util/sh.ts';
import type { Reply } from '../../../util/shell/reply.ts';
import { hostPath } from '../../support/paths.ts';
import { DIFF_LIMIT, readableText } from './content.ts';
import { recordOf } from './written.ts';

const ORIGINS = ['unused', 'ours', 'edited', 'foreign'] as const;

/** Who wrote a file. */
export interface FileOrigin {
  /**
   * `unused`: there is no file, or it is the unchanged default of a package. `ours`: ts-play wrote it. `edited`: ts-play
   * wrote it, and somebody has changed it since. `foreign`: somebody else wrote it.
   */
  readonly origin: (typeof ORIGINS)[number];
  /** The content of a foreign file, if it is a text of at most 64 KiB. It may contain passwords. */
  readonly text?: string | undefined;
}

/**
 * A fact that tells whether ts-play wrote each of these files. A file is ts-play's if it has the content that a task
 * with `backup: 'foreign'` wrote, or if one of its first three lines contains one of the `marks`.
 */
export function fileOrigins(
  paths: readonly string[],
  marks: readonly string[] = ['ts-play'],
): Fact<ReadonlyMap<string, FileOrigin>> {
  const items = paths.map(hostPath);
  return {
    name: 'origin of files',
    script: sh`is_default() {
  if command -v dpkg-query >/dev/null; then
    m=$(md5sum <"$1")
    dpkg-query -W -f '\${Conffiles}\n' 2>/dev/null | grep -qxF -e " $1 \${m%% *}" -e " $1 \${m%% *} obsolete"
  elif command -v rpm >/dev/null; then
    rpm -qf "$1" >/dev/null 2>&1 && ! rpm -Vf "$1" 2>/dev/null | grep -F " $1" | grep -q '^..5'
  else false; fi
}
nl='
'
sums=$nl$(sha256sum -- ${items} 2>/dev/null)$nl
origin() {
  if [ ! -f "$1" ]; then echo unused; return; fi
  h=\${sums%%"  $1$nl"*} r=
  h=\${h##*"$nl"}
  if [ -r "$2" ]; then IFS= read -r r <"$2"; fi
  if [ -n "$r" ] && [ "$r" = "$h" ]; then echo ours
  elif head -n 3 "$1" | grep -qF ${marks.flatMap((mark) => ['-e', mark])}; then
    if [ -n "$r" ]; then echo edited; else echo ours; fi
  elif is_default "$1"; then echo unused
  else
    echo foreign
    if [ "$(wc -c <"$1")" -le ${DIFF_LIMIT} ]; then base64 <"$1"; fi
  fi
}
${lines(...items.map((path) => sh`origin ${path} ${recordOf(path)}; echo .`))}`,
    parse: (reply) => parse(reply, paths),
  };
}

function parse({ stdout }: Reply, paths: readonly string[]): ReadonlyMap<string, FileOrigin> {
  const answers = `${stdout}\n`.split('\n.\n');
  return new Map(
    paths.map((path, i) => {
      const [word, ...base64] = (answers[i] ?? '').split('\n');
      const origin = ORIGINS.find((each) => each === word);
      if (origin === undefined) throw new Error(`can't read ${path} on the host`);
      const text = base64.length > 0 ? readableText(Buffer.from(base64.join(''), 'base64')) : undefined;
      return [path, { origin, text }];
    }),
  );
}
