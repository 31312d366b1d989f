// Gives a command the directory and the terminal that Ansible's own connections would.
import { lines, type Script, sh } from '../../../util/sh.ts';

/**
 * Goes to the folder in which Ansible starts a command: become does not change it. A user who can't enter it stays at home.
 * @param folder set if the host is the controller
 */
export function entering(user: string | null, login: string | undefined, folder: string | undefined): Script {
  const home = user !== null && login !== undefined && /^\w[\w.-]*$/.test(login) && `cd ~${login}`;
  return lines(
    sh`unset LC_ALL; cd 2>/dev/null || :`,
    home !== false && sh`eval ${home} 2>/dev/null || :`,
    folder !== undefined && sh`cd ${folder} 2>/dev/null || :`,
  );
}

/**
 * Runs a command as `ssh -tt` does, so that its standard error is part of its standard output. Without a usable `script`
 * program, the streams are only merged. Nobody could operate a pager. Job control keeps the final SIGHUP from background processes.
 */
export function onTerminal(command: string): Script {
  const restoreShell = sh`SHELL=$ts_play_shell; unset ts_play_shell`;
  const leader = sh`set -m; ( ${restoreShell}; eval "$(cat <&3)" ) ; exit $?`;
  return sh`SHELL=/bin/sh script -qec 'exit 7' /dev/null >/dev/null 2>&1
if [ $? = 7 ]; then
  export ts_play_shell="\${SHELL:-/bin/sh}"
  printf %s ${`exec 3<&-\n${command}`} |
    SHELL=/bin/sh TERM=${process.env['TERM'] || 'dumb'} PAGER=cat script -qec ${leader.quoted()} /dev/null 3<&0 </dev/null
else ( eval ${command} ) 2>&1; fi`;
}
