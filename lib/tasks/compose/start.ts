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
 * Defines `renew SERVICE…`, which creates new containers, and `start SERVICE…`, which starts containers in the order of their
 * dependencies. A plain `up` would also run finished jobs again, and some versions would recreate every dependent service.
 * `start` waits for `$services`, for at most `$within` seconds. The services in `$jobs` must exit with code 0. `up --wait` would
 * reject most jobs, accept a container that keeps restarting, and quote no log.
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
      'service exited '*' 0') fail 'has exited with code 0: if its work is done, list it in jobs' ;;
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
record_hashes() { ${recordHashes()}
}
renew() { dc up --no-start --no-build --pull never --no-deps --force-recreate "$@" 2>&1 || exit; }
start() {
  before=$(containers) result=0
  dc up --detach --no-build --pull never --no-deps --no-recreate "$@" 2>&1 || result=$?
  record_hashes
  if [ "$result" != 0 ]; then now=$(containers); examine "$before"; exit 1; fi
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
