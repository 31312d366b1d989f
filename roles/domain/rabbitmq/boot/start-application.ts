import { lines, type Script, sh } from '../../../../lib/index.ts';
import { brokerWord } from '../erlang/call.ts';
import { writer } from '../erlang/writer.ts';
import { BROKER_SERVICE } from '../node/commands.ts';
import { refuseUnpackaged } from '../node/process.ts';
import { bootOver } from './boot.ts';

/** A paused broker resumes as soon as the Erlang VMs of a majority run. */
const RESUME_SECONDS = 120;

/**
 * Starts the RabbitMQ application in an Erlang VM that runs without it. After a failed start the store may still be
 * open, and then the application never starts again in that VM. In that case the unit is stopped and started, which is
 * safe, because the VM runs nothing else. Waits if the broker is still booting. A broker that a partition has
 * paused would serve clients without a majority, so it is never started: it resumes by itself.
 * @param start starts the unit
 */
export function startApplication(start: Script = sh`systemctl start ${BROKER_SERVICE}`): Script {
  return lines(
    bootOver,
    sh`is_paused() ( ${brokerWord<[]>('cluster:state')()}
  [ "$answer" = paused ] )
if is_paused; then
  end=$(($(date +%s) + ${RESUME_SECONDS}))
  while is_paused; do
    if [ "$(date +%s)" -ge "$end" ]; then
      echo 'the broker is paused, because it has no majority, and was not started: ts-play status.ts shows the next step' >&2
      exit 1
    fi
    sleep 1
  done
elif ! ${writer.startApp()}; then
  ${refuseUnpackaged}
  echo 'the application does not start in the running VM: restarting the unit' >&2
  systemctl stop ${BROKER_SERVICE}
  ${start}
fi`,
  );
}
