// Starts services and waits until they are healthy.
import { type Script, sh } from '../../util/sh.ts';
import { readRow, recordHashes } from './docker.ts';

/** The exit code of a script whose last line on stdout is the error. */
export const EXPLAINED = 70;

/** The end of the log and of the health checks of the container `$name`. */
export const quoteLog = sh`echo "the log of $name ends with:"
docker logs --tail 10 "$name" 2>&1 | tail -n 10
docker container inspect --format '{{with index .State "Health"}}{{range .Log}}{{println "health check:" .ExitCode .Output}}{{end}}{{end}}' "$name" | grep . | tail -n 2`;

/**
 * Defines `start ARGUMENT…`, which runs `up` and waits for `$services`, for at most `$within` seconds. The services in `$jobs`
 * must exit with code 0. `up --wait` would reject most jobs, accept a container that keeps restarting, and quote no log.
 * @param explain prints more about the failed container `$name`
 */
export function defineStart(explain: Script): Script {
  return sh`has() { case " $1 " in *" $2 "*) ;; *) return 1 ;; esac; }
fail() {
  { ${explain}
  } >&2 || :
  echo "service $service $1"; exit ${EXPLAINED}
}
# Fails for a container that will not recover, unless it was last started before the state in $1. Sets $waiting for the others.
examine() {
  waiting=
  while ${readRow}; do
    has "$services" "$service" || continue
    case $1 in *" $started "*) continue ;; esac
    kind=service; ! has "$jobs" "$service" || kind=job
    case "$kind $status $health $code" in
      'job exited '*' 0' | 'service running healthy '* | 'service running none '*) continue ;;
      *' exited '* | *' dead '*) fail "has exited with code $code" ;;
      'service running unhealthy '*) fail 'is unhealthy' ;;
      *' restarting '*) waiting="$name $service keeps restarting" ;;
      job*) waiting=\${waiting:-"$name $service has not finished"} ;;
      *) waiting=\${waiting:-"$name $service is not healthy"} ;;
    esac
  done <<END
$now
END
}
start() {
  before=$(containers)
  if ! dc up --detach --no-build --pull never "$@" 2>&1; then now=$(containers); examine "$before"; exit 1; fi
  ${recordHashes()}
  deadline=$(($(date +%s) + within)) now= shown=
  while :; do
    last=$now; now=$(containers); examine ''
    # Without a health check, only a second look shows that a container stays up.
    [ -n "$waiting" ] || [ "$now" != "$last" ] || return 0
    [ -z "$waiting" ] || [ "$waiting" = "$shown" ] || { shown=$waiting; echo "waiting: service \${waiting#* }"; }
    if [ "$(date +%s)" -gt "$deadline" ] && [ -n "$waiting" ]; then
      name=\${waiting%% *} waiting=\${waiting#* }; service=\${waiting%% *}
      fail "\${waiting#* } after $within s"
    fi
    sleep 1
  done
}`;
}
