import { lines, type Script, sh } from '../../../../lib/index.ts';
import { writer } from '../writer/writer.ts';
import { bootOver } from './boot.ts';
import { BROKER_SERVICE } from './commands.ts';
import { refuseForeign } from './process.ts';

/**
 * Starts the RabbitMQ application in an Erlang VM that runs without it. After a failed start the store may still be
 * open, and then the application never starts again in that VM. In that case the unit is stopped and started, which is
 * safe, because the VM runs nothing else. Waits if the broker is still booting.
 * @param start starts the unit
 */
export function startApplication(start: Script = sh`systemctl start ${BROKER_SERVICE}`): Script {
  return lines(
    bootOver,
    sh`if ! ${writer.startApp()}; then
  ${refuseForeign}
  echo 'the application does not start in the running VM: restarting the unit' >&2
  systemctl stop ${BROKER_SERVICE}
  ${start}
fi`,
  );
}
