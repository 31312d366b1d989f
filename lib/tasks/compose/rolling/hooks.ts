// Runs lifecycle hooks where Compose cannot: it stops only whole services, and starts only the containers that its files describe.
import { lines, type Script, sh } from '../../../util/sh.ts';
import { readRow } from '../docker.ts';
import type { ComposeWant } from '../want.ts';

/** For how long the hooks of replaced containers stay. */
const KEPT_DAYS = 7;

/**
 * `declared_hooks SERVICE KIND` prints a request for Docker's exec API for each hook in the indented JSON of `$config`. A hook may contain
 * secrets, so it stays on the host.
 */
const defineDeclared = sh`declared_hooks() {
  printf '%s\n' "$config" | sed -n '/^  "services": {$/,/^  }/p' | sed -n '/^    "'"$1"'": {$/,/^    }/p' |
    sed -n '/^      "'"$2"'": \[$/,/^      \]/p' | sed '1d; $d; s/\$\$/$/g; s/^        },$/        }/
s/^          "command":/"Cmd":/; s/^          "working_dir":/"WorkingDir":/
/^          "environment": {$/,/^          }/{
  s/^          "environment": {$/"Env":[/; s/^          }/]/; s/^\( *"[^"]*\)": "/\1=/; s/^\( *"[^"=]*"\): null/\1/
}' | sed -n 'H; /^        }/{s/.*//; x; s/\n//g; p;}'
}`;

/**
 * Stores the `post_start` hooks of the current containers, by their configuration hash. If a later release fails, these containers start
 * again while the files have that release's hooks.
 */
export function saveHooks(rolling: readonly string[]): Script {
  return sh`${defineDeclared}
! config=$(dc config --format json 2>/dev/null) || labelled | while ${readRow}; do
  ! has ${rolling.join(' ')} "$service" || (umask 077; note "hooks.1.$hash" "$(declared_hooks "$service" post_start)") || :
done
find "$home" -maxdepth 1 -name 'hooks.1.*' -mtime +${KEPT_DAYS} -exec rm -f {} + 2>/dev/null || :`;
}

/**
 * Defines `run_hooks pre_stop|post_start CONTAINERS`, which needs `post`, and sets `$hooked` to the running containers that have such hooks.
 * The containers run them at the same time. A failure only warns, because the hook may be newer than the container.
 */
export function defineHooks({ preStop = {} }: Pick<ComposeWant, 'preStop'>): Script {
  const options = Object.entries(preStop).map(
    ([name, code]) =>
      sh`  [ "$1" != ${name} ] || [ "$2" != pre_stop ] || printf '%s\n' ${JSON.stringify({ Cmd: ['sh', '-c', code] })}`,
  );
  return lines(
    defineDeclared,
    sh`config=$(dc config --format json 2>/dev/null) || config=
hooks_of() {`,
    ...options,
    sh`  if [ "$2" = post_start ] && [ -f "$home/hooks.1.$hash" ]; then sed '/^$/d' "$home/hooks.1.$hash"; else declared_hooks "$1" "$2"; fi
}
run_hooks() {
  hooked=$(labelled | while ${readRow}; do
    has "$2" "\${name#/}" && [ "$status" = running ] || continue
    hooks_of "$service" "$1" >"$temporary$name.hooks"
    [ ! -s "$temporary$name.hooks" ] || printf ' %s' "\${name#/}"
  done)
  [ -n "$hooked" ] || return 0
  echo "running the $1 hooks of:$hooked"
  pending=$hooked round=0 patience=$(($(date +%s) + within))
  while [ -n "$pending" ]; do
    round=$((round + 1)) runs=
    for target in $pending; do
      hook=$(sed -n "$round"p "$temporary/$target.hooks") run=none
      [ -n "$hook" ] || continue
      if post "/containers/$target/exec" "$hook"; then
        run=\${response##*'"Id":"'}; run=\${run%%'"'*}
        post "/exec/$run/start" '{"Detach":true}' || :
      fi
      runs="$runs $target=$run"
    done
    pending=
    for run in $runs; do
      while post "/exec/\${run#*=}/json" '' GET && [ "$(date +%s)" -lt "$patience" ]; do
        case $response in *'"Running":true'*) sleep 1 ;; *) break ;; esac
      done
      case $response in
        *'"Running":true'*) warn "a $1 hook of \${run%=*} has not finished after $within s: shorten it, or raise within" ;;
        *'"ExitCode":0,'*) pending="$pending \${run%=*}" ;;
        *) warn "a $1 hook has failed in \${run%=*}, so requests may have failed: test its command with docker exec" ;;
      esac
    done
  done
}`,
  );
}
