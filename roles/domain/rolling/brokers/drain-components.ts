import { dirname } from 'node:path';
import { command, lines, newPath, type Script, sh, type Task } from '../../../../lib/index.ts';
import { DRAINED, lasting, STOPPED_BY_DRAIN } from '../../markers/drained.ts';
import { bookkeeping, type Component, markOf, recordOf } from '../../markers/out-of-service.ts';
import { startUnit, stopUnit } from '../../rabbitmq/boot/boot.ts';
import { brokerWord } from '../../rabbitmq/erlang/call.ts';
import { writer } from '../../rabbitmq/erlang/writer.ts';
import { BROKER_SERVICE, findBroker } from '../../rabbitmq/node/process.ts';
import type { BrokerState } from '../../rabbitmq/states/state.ts';
import { keepalived, maintenance } from './components.ts';

const dropInOf = (service: string): string => `/etc/systemd/system/${service}.service.d/ts-play-drained.conf`;

/** @param rows one shell word for each line of the file */
function writeDropIn(service: string, rows: Script): Script {
  const path = dropInOf(service);
  return sh`(
umask 022
${newPath(dirname(path))}
printf '%s\n' '# Written by ts-play (drain.ts). undrain.ts removes it.' ${rows} >${path}
)
systemctl daemon-reload
sync -f ${path} ${markOf({ id: DRAINED })} 2>/dev/null || :`;
}

export function removeDropIn(service: string): Script {
  return sh`rm -f ${dropInOf(service)}
rmdir ${dirname(dropInOf(service))} 2>/dev/null || :
systemctl daemon-reload`;
}

export const drainRecord = recordOf(DRAINED, 'record of the drain');

/** systemd does not start Keepalived while the host is drained. */
export const drainedKeepalived: Component = lasting({
  ...keepalived,
  persist: writeDropIn('keepalived', sh`'[Unit]' ${`ConditionPathExists=!${markOf(drainRecord)}`}`),
  restore: lines(removeDropIn('keepalived'), keepalived.restore),
});

/** RabbitMQ ends maintenance mode when it starts, so systemd enters that mode again after each start. */
export const drainedBroker: Component = lasting({
  ...maintenance,
  persist: lines(
    findBroker,
    writeDropIn(
      BROKER_SERVICE,
      sh`'[Service]' "ExecStartPost=-$broker_tools/rabbitmqctl -q await_startup" "ExecStartPost=-$broker_tools/rabbitmq-upgrade -q drain"`,
    ),
  ),
  restore: lines(
    removeDropIn(BROKER_SERVICE),
    sh`systemctl reset-failed ${BROKER_SERVICE} 2>/dev/null || :`,
    startUnit,
    writer.awaitStartup(300),
    maintenance.restore,
  ),
});

/**
 * A broker that maintenance mode does not take out of service, so it is stopped: an alarm blocks the publishers of all brokers for
 * as long as its node runs. The start is part of the return of {@link drainedBroker}.
 * @param fault for which it is stopped even without an alarm
 */
export function stoppedBroker(fault?: BrokerState): Component {
  // An orderly stop would first let a frozen broker continue with its outdated queues.
  const kill = sh`systemctl stop --no-block ${BROKER_SERVICE}
systemctl kill -s KILL ${BROKER_SERVICE} 2>/dev/null || :`;
  return {
    id: STOPPED_BY_DRAIN,
    title: fault ? 'the faulty broker' : 'the broker, if it has an alarm',
    probe: fault
      ? sh`case $(systemctl show -p ActiveState --value ${BROKER_SERVICE}) in
  inactive | failed) echo out ;;
  *) echo in ;;
esac`
      : sh`${brokerWord<[]>('words:has_alarm')()}
if [ "$answer" = true ]; then echo in; else echo none; fi`,
    remove: lines(fault === 'silent' && kill, stopUnit),
    restore: sh`:`,
  };
}

/** For a host that has left the cluster: forgets that it was drained, and starts nothing. */
export function drainForgotten(on: string): Task {
  const marks = [drainedKeepalived, drainedBroker, stoppedBroker(), drainRecord].map(markOf);
  const run = lines(removeDropIn('keepalived'), removeDropIn(BROKER_SERVICE), sh`rm -f ${marks}`);
  return bookkeeping(
    command({ run, removes: markOf(drainRecord) }, { title: 'remove the record of the drain', on }),
  );
}
