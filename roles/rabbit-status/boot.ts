import { defineFact, sh } from '../../lib/index.ts';
import { fieldsOf } from '../domain/fields.ts';
import { defineBootChecks } from '../domain/rabbitmq/boot/boot.ts';
import { brokerWord } from '../domain/rabbitmq/erlang/call.ts';
import { BROKER_SERVICE } from '../domain/rabbitmq/node/commands.ts';
import { findBroker } from '../domain/rabbitmq/node/process.ts';
import { withStep } from './causes.ts';

const WAIT = `wait for the boot to end; if it takes minutes, see journalctl -u ${BROKER_SERVICE} and the broker's log`;

/** With less, a boot can't write its files. */
const MIN_FREE_KB = 1024;

/** A broker that must not be asked: a question would wait, or block its boot. */
export interface Unready {
  readonly state: 'starting' | 'frozen';
  /** The same for a sentence, as in `is starting since …`. */
  readonly text: string;
  readonly next: string;
}

/** Reads only systemd's state, the state of the process, and one value that a node has in memory. */
export const askUnready = defineFact<Unready | undefined>({
  name: 'whether the broker is starting',
  fresh: true,
  script: sh`show=$(systemctl show -p ActiveState,MainPID,NRestarts,InactiveExitTimestamp ${BROKER_SERVICE} 2>/dev/null)
printf '%s\n' "$show"
${findBroker}
pid=\${broker_pid:-\${show##*MainPID=}} pid=\${pid%%[!0-9]*}
if grep -qs '^State:.T' "/proc/$pid/status"; then echo "frozen=$pid"
else case $show in
  *ActiveState=activating*) case $show in *NRestarts=[1-9]* | *MainPID=0*)
    ${defineBootChecks}
    find_boot_log
    if tail -n 100 "$log" 2>/dev/null | grep -q 'BOOT FAILED'; then echo "failure=$log says: $(last_words | head -n 2 | tr '\n' ' ')"; fi
    echo "free=$(df -kP -- "$d" 2>/dev/null | awk 'NR == 2 { print $4 }')" ;;
  esac ;;
  *) ${brokerWord<[]>('cluster:state')()}
    echo "application=$answer" ;;
esac fi`,
  parse({ stdout }) {
    const fields = fieldsOf(stdout);
    const pid = fields.get('frozen');
    if (pid) return { state: 'frozen', ...withStep('is frozen', `kill -CONT ${pid} continues it`) };
    if (fields.get('application') === 'booting')
      return { state: 'starting', text: 'is starting', next: WAIT };
    if (fields.get('ActiveState') !== 'activating') return undefined;
    const failure = fields.get('failure')?.trim();
    if (failure && Number(fields.get('free') || Number.NaN) < MIN_FREE_KB)
      return {
        state: 'starting',
        text: "can't boot, because its data disk is full",
        next: 'free disk space there, then run ts-play start-cluster.ts',
      };
    if (failure)
      return {
        state: 'starting',
        text: `can't boot: ${failure}`,
        next: 'correct the cause of this error, then run ts-play start-cluster.ts',
      };
    const restarts = Number(fields.get('NRestarts'));
    const again = restarts > 0 ? ` (attempt ${restarts + 1}: see journalctl -u ${BROKER_SERVICE})` : '';
    return {
      state: 'starting',
      text: `is starting since ${fields.get('InactiveExitTimestamp')}${again}`,
      next: WAIT,
    };
  },
});
