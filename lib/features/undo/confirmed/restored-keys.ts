// Names the SSH keys that a rollback has put back, because the changes may have revoked them.
import { type Script, sh } from '../../../util/sh.ts';

/** Runs a rollback, and prints `key PATH:LINE` for each key that it has restored. @param paths prints the files, one in a line */
export function printingRestoredKeys(paths: Script, rollback: Script): Script {
  return sh`list_keys() { ${paths} | sort -u | while IFS= read -r p; do [ ! -f "$p" ] || grep -HIsE '^[^#]*(ssh|ecdsa)-[^ ]+ AAAA' "$p"; done; }
old_keys=$(list_keys)
${rollback}
list_keys | while IFS= read -r key; do case $old_keys in *"$key"*) ;; *) printf 'key %s\n' "$key" ;; esac; done`;
}

/** The lines for an error. */
export function restoredKeysIn(lines: readonly string[]): readonly string[] {
  return lines.flatMap((line) => {
    const [, path, type, key = '', comment = ''] = /^key (.*?):.*?(\S+) (AAAA\S+)(.{0,80})/.exec(line) ?? [];
    return path ? `this key is valid again in ${path}: ${type} …${key.slice(-12)}${comment}` : [];
  });
}
