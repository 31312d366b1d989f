import { defineFact, type Fact, type Script, sh } from '../../../../lib/index.ts';
import { failedError } from '../../errors.ts';
import { HEALTH_URI } from '../../settings/haproxy/monitor.ts';
import { PID_FILE } from '../paths.ts';

/** Waits up to 10 s for an answer on the health port. Any status counts, also that of a proxy without a broker. */
export function awaitAnswer(port: number): Script {
  // bash can open TCP connections, and not every host has curl.
  return sh`port=${port} uri=${HEALTH_URI} timeout 12 bash -c ${ASK} </dev/null`;
}

/** Waits up to 10 s until HAProxy answers on its health port. */
export function answersFact(port: number): Fact<true> {
  return defineFact({
    name: 'HAProxy answers',
    // Doesn't wait if HAProxy isn't running.
    script: sh`[ -e ${PID_FILE} ] || { echo 'it is not running' >&2; exit 1; }
${awaitAnswer(port)} || { systemctl status --no-pager --lines=8 haproxy.service; exit 1; } 2>&1`,
    parse({ code, stdout, stderr }) {
      if (code === 0) return true;
      throw failedError(`HAProxy does not answer on 127.0.0.1:${port}${HEALTH_URI}`, {
        why: stdout || stderr,
        next: 'journalctl -u haproxy',
      });
    },
  });
}

// cat sends the request at once. bash would send it line by line, and the second line would wait for the delayed ACK of
// the first.
const ASK = `for try in {1..50}; do
  if exec 3<>/dev/tcp/127.0.0.1/$port; then
    cat >&3 <<<"GET $uri HTTP/1.0"$'\\r\\n\\r'
    if read -r -t 1 status <&3 && [[ $status == HTTP/* ]]; then exit 0; fi
    exec 3>&-
  fi 2>/dev/null
  sleep 0.2
done
exit 1`;
