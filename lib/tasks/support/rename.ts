import { type Script, sh } from '../../util/sh.ts';

/**
 * Returns shell code that renames a path over a file or a link. BusyBox follows a link at the destination, and fails if the link leads
 * to a directory or a loop. Only in that case is the link removed first, so the replacement is not atomic.
 */
export function renameOver(from: string | Script, to: string | Script): Script {
  return sh`mv -fT -- ${from} ${to} 2>/dev/null || {
  if [ -L ${to} ] && [ ! -f ${to} ]; then case $(mv --help 2>&1) in *BusyBox*) rm -f -- ${to} ;; esac; fi
  mv -fT -- ${from} ${to}
}`;
}
