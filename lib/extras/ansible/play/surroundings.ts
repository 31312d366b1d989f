// Gives a command the directory and the environment that Ansible's own connections would.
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
 * Ansible starts sudo for each command, which reads /etc/environment if it has `pam_env`. The run's shell may be older than the
 * file, so this script reads it again. It sets `$names` to the file's variables.
 * @param earlier the variables that the file had before
 */
export function reloadEnvironment(earlier: readonly string[]): Script {
  return sh`${earlier.length > 0 ? sh`unset ${earlier}` : sh`:`}
if [ -s /etc/environment ] && grep -qs '^[^#]*pam_env' /etc/pam.d/sudo; then
  while read -r setting || [ -n "$setting" ]; do
    setting=\${setting#export }; key=\${setting%%=*}; text=\${setting#*=}
    case $key in "$setting" | '' | PATH | [0-9]* | *[!A-Za-z0-9_]*) continue ;; esac
    text=\${text%%#*}
    case $text in \"* | \'*) text=\${text#?}; text=\${text%[\"\']} ;; esac
    export "$key=$text"; names="$names $key"
  done </etc/environment
fi`;
}
