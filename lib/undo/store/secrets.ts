// Decides which files and values are secret. Neither the records nor the trash get a copy of them.
import { sh } from '../../util/sh.ts';
import { STORE, setMachine, USER_STORE } from './location.ts';

/** The pattern of what `backup: true` appends to a name. */
export const BACKUP_SUFFIX = sh`.[0-9]???????-?????[0-9]~*`;

/** The options with which grep finds a private key. */
export const PRIVATE_KEY = sh`-e 'PRIVATE KEY-----' -e 'PRIVATE KEY BLOCK-----'`;

/** Has a directory `PATH/.secret-1` for each secret file that root wrote. Other users can test for a path, but can't list the paths. */
const ROOT_INDEX = '/var/lib/ts-play/secret-paths';

/** Defines `is_secret PATH_OR_KEY`. `$secrets` lists paths and keys, and `$secret_trees` directories. Needs `$store` and the list settings. */
export const readSecrets = sh`secret_trees= secrets=$nl/etc/shadow$nl/etc/shadow-$nl/etc/gshadow$nl/etc/gshadow-$nl
[ ! -f "$store/secrets" ] || secrets=$secrets$(cat "$store/secrets")$nl
is_listed() { case $secrets in *"$nl$1$nl"*) ;; *) [ -d ${ROOT_INDEX}"$1/.secret-1" ] ;; esac; }
is_secret() {
  for tree in $secret_trees; do case $1/ in "$tree"/*) return 0 ;; esac; done
  case $1 in */.erlang.cookie) return 0 ;; *${BACKUP_SUFFIX}) ! is_secret "\${1%.*}" || return 0 ;; esac
  is_listed "$1"
}`;

/** Replaces {@link readSecrets} for `confirmed`, which keeps copies of secrets until its verdict. */
export const ignoreSecrets = sh`is_secret() { false; }`;

/**
 * Defines `add_secret PATH_OR_KEY`, which lists it and deletes its earlier copies. A copied directory may contain a symbolic link, so
 * a copy is deleted only through its physical path.
 */
export const defineAddSecret = sh`list_secret() {
  case $secrets in *"$nl$1$nl"*) ;; *) secrets=$secrets$1$nl; printf '%s\n' "$1" >>"$store/secrets" ;; esac
}
add_secret() {
  list_secret "$1"; set +f
  case $1 in
    /*)
      [ "$store" != ${STORE} ] || [ -d ${ROOT_INDEX}"$1/.secret-1" ] || (umask 066; mkdir -p ${ROOT_INDEX}"$1/.secret-1")
      cd -P "$store" && for old in "$PWD"/????????????/*.old"$1" "$PWD"/trash-*/*"$1"; do
        [ -f "$old" ] && cd -P "\${old%/*}" && [ "$PWD" = "\${old%/*}" ] && rm -f -- "$old"
      done ;;
    *) rm -f -- "$store"/????????????/*."$1" "$store"/trash-*/*."$1" ;;
  esac
  set -f
}`;

/**
 * Adds to root's list the secrets that other users wrote without `become`. Their lists are untrusted: they can't exclude root's own
 * files from the records, and they delete no copy.
 */
export const importUserSecrets = sh`import_secrets() {
  set -- "$1"/${USER_STORE}/secrets
  [ ! -f "$1" ] || [ -L "$1" ] || for p in $(timeout 5 head -c 65536 "$1"); do
    case $p in /*) [ ! -f "$p" ] || { [ -O "$p" ] && [ -G "$p" ]; } || list_secret "$p" ;; esac
  done
}
if [ "$store" = ${STORE} ]; then
  ${setMachine}
  while IFS=: read -r _ _ _ _ _ home _; do import_secrets "$home"; done </etc/passwd
  case \${SUDO_USER-} in '' | *[!A-Za-z0-9._@-]*) ;; *) eval "import_secrets ~$SUDO_USER" ;; esac
fi`;
