// Waits until services are healthy. `up --wait` would reject most jobs, accept a container that keeps restarting, and quote no log.
import { type Script, sh } from '../../util/sh.ts';
import { readRow } from './docker.ts';
import { defineGiveUp } from './failure.ts';

/** For how many seconds a container must stay up if it has no health check, and if Docker has restarted it. */
export const UPTIME = { unchecked: 5, restarted: 30 };

/** The end of the log and of the health checks of the container `$name`. */
export const quoteLog = sh`echo "the log of $name ends with:"
docker logs --tail 10 "$name" 2>&1 | tail -n 10
docker container inspect --format '{{with index .State "Health"}}{{range .Log}}{{println "health check:" .ExitCode .Output}}{{end}}{{end}}{{.State.Error}}' "$name" | grep . | tail -n 2`;

/**
 * Defines `await`, which waits for `$services` for `$within` seconds. The services in `$jobs` must exit with code 0. `$only` may
 * limit it to some containers or services, for which a restart is a failure. In a rolling release, that always holds for the containers
 * `$released`, and the containers `$retired` are skipped.
 * `examine ROWS` fails for a container that will not recover, unless it has not run since these rows. For the other containers, it
 * sets `$waiting` to the likeliest cause of a delay, and `$young` if a container only has to stay up.
 * @param explain prints more about the failed container `$name`
 * @param onUnhealthy the command that gets the message for an unhealthy service
 */
export function defineHealth(explain: Script, onUnhealthy = sh`fail`): Script {
  return sh`${defineGiveUp}
has() { case " $1 " in *" $2 "*) ;; *) return 1 ;; esac; }
fail() {
  { ${explain}
  } >&2 || :
  give_up outage "service $service $1"
}
suspect() { [ "$1" -le "$rank" ] || rank=$1 waiting="$name $service $2"; }
examine() {
  waiting= young= rank=0 clock=$(date +%s)
  now=$(containers)
  while ${readRow}; do
    [ -n "$name" ] && has "$services" "$service" || continue
    if has "\${released-}" "$name"; then [ "$restarts" = 0 ] && [ "$status" != restarting ] || fail 'keeps restarting'
    elif has "\${retired-}" "$name"; then continue
    else [ -z "\${only-}" ] || has "$only" "$name" || has "$only" "$service" || continue; fi
    case "$status $1" in exited*" exited $health $code $started "*) continue ;; esac
    kind=service; ! has "$jobs" "$service" || kind=job
    case "$kind $status $health $code" in
      'job exited '*' 0') ;;
      'service running healthy '* | 'service running none '*)
        since=$(date -u -d "$(printf %.19s "$started" | tr T ' ')" +%s) needed=0
        [ "$health" = healthy ] || needed=${UPTIME.unchecked}
        [ "$restarts" = 0 ] || needed=${UPTIME.restarted}
        if [ $((clock - since)) -ge "$needed" ]; then :
        elif [ "$since" -le "$deadline" ]; then young="$name $service must stay up for $needed s"
        elif [ "$restarts" != 0 ]; then suspect 4 'keeps restarting'; fi ;;
      'service exited '*' 0') fail 'has exited with code 0: if its work is done, list it in jobs' ;;
      *' exited '* | *' dead '*) fail "has exited with code $code" ;;
      'service running unhealthy '*) ${onUnhealthy} 'is unhealthy' ;;
      *' created '*' 0') suspect 1 'has not started' ;;
      *' created '*) suspect 5 'cannot be started' ;;
      *) if [ "$status" = restarting ] || [ "$restarts" != 0 ]; then suspect 4 'keeps restarting'
        elif [ "$kind" = job ]; then suspect 3 'has not finished'
        else suspect 2 'is not healthy'; fi ;;
    esac
  done <<END
$now
END
}
blame() { name=\${waiting%% *} waiting=\${waiting#* }; service=\${waiting%% *}; fail "\${waiting#* }$1"; }
await() {
  deadline=$(($(date +%s) + within)) shown=
  while :; do
    examine ''
    [ -n "$waiting$young" ] || return 0
    [ -z "\${only-}" ] || [ "$rank" != 4 ] || blame ''
    [ "$shown" = "\${waiting:-$young}" ] || { shown=\${waiting:-$young}; echo "waiting: service \${shown#* }"; }
    [ -z "$waiting" ] || [ "$clock" -le "$deadline" ] || blame " after $within s"
    sleep 1
  done
}`;
}
