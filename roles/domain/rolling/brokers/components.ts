import { action, defineFact, defineTask, lines, type Script, sh, type Task } from '../../../../lib/index.ts';
import type { Broker } from '../../haproxy/facts/servers.ts';
import {
  bookkeeping,
  type Component,
  OUT_FOLDER,
  putBack,
  recordOf,
  takeOut,
} from '../../markers/out-of-service.ts';
import { restartUnit, startUnit, stopUnit } from '../../rabbitmq/boot/boot.ts';
import { writer } from '../../rabbitmq/erlang/writer.ts';
import { enterMaintenance, leaveMaintenance, maintenanceMode } from '../../rabbitmq/maintenance/task.ts';
import { BROKER_SERVICE, underLock } from '../../rabbitmq/node/commands.ts';
import { isRunning, parseSnapshot, type Snapshot, snapshotScript } from '../../rabbitmq/node/snapshot.ts';
import { forgetOutdated } from '../../rabbitmq/rollback/previous-settings.ts';
import { serverBehind } from './server.ts';

/** Keepalived on a proxy. When it stops, another proxy takes its addresses. */
export const keepalived: Component = {
  id: 'keepalived',
  title: 'keepalived',
  probe: sh`if systemctl is-active -q keepalived; then echo in; else echo out; fi`,
  remove: sh`systemctl stop keepalived`,
  restore: sh`systemctl reset-failed keepalived 2>/dev/null || :
systemctl start keepalived`,
};

/**
 * The same, but only while it has one of these addresses: there is nothing to hand over otherwise.
 * @param mayMove whether the addresses may move to this host before its cycle, in check mode
 */
export function keepalivedWith(vips: readonly string[], mayMove = false): Component {
  return {
    ...keepalived,
    mayReturn: mayMove ? 'the virtual address may have moved to this host by then' : undefined,
    probe: sh`state=none
if systemctl is-active -q keepalived; then
  for vip in ${vips}; do
    if ip -o -4 addr show | grep -qF " $vip/"; then state=in; fi
  done
fi
echo "$state"`,
  };
}

/** The record on a broker's host that a role restarts it, so that the next run can put back what this one took out. */
export const restarting = recordOf('restarting', 'record of the restart', forgetOutdated);

export function restartRecorded(host: string): Task {
  const warning = `${host} is left out of service: its broker may be drained or stopped, and any Keepalived on it stopped. Run the same command again, or: ts-play undrain.ts --node ${host}`;
  return {
    ...bookkeeping(takeOut(restarting, { title: 'record that the broker restarts' })),
    temporary: { id: host, warning },
  };
}

export function recordRemoved(host: string): Task {
  return {
    ...bookkeeping(putBack(restarting, { title: 'remove the record of the restart' })),
    temporary: { id: host },
  };
}

/** Maintenance mode: the broker has no clients and leads no quorum queue. Not every version supports it. */
export const maintenance: Component = {
  id: 'maintenance',
  title: "the broker's clients (maintenance mode)",
  probe: sh`case $( ${maintenanceMode} ) in on) echo out ;; off) echo in ;; *) echo none ;; esac`,
  remove: enterMaintenance,
  // A restart also ends maintenance mode, and a stopped broker has none.
  restore: leaveMaintenance,
};

const BROKER_MARK = `${OUT_FOLDER}/broker`;

/**
 * Stops the broker, runs a script while it is down, and starts it. A mark file makes a later run start it if this run
 * can't.
 */
export function whileDown(title: string, between: Script | false): Task {
  const run = lines(
    underLock,
    sh`mkdir -p ${OUT_FOLDER}`,
    sh`: >${BROKER_MARK}`,
    between ? stopUnit : restartUnit,
    between,
    between && startUnit,
    writer.awaitStartup(300),
    sh`rm -f ${BROKER_MARK}`,
  );
  return action({ title, run }, { timeLimit: 1800 });
}

interface Stopped extends Snapshot {
  readonly marked: boolean;
}

const stopped = defineFact<Stopped>({
  name: 'state of the broker and its mark',
  script: sh`if [ -e ${BROKER_MARK} ]; then echo marked; fi
${snapshotScript}`,
  parse: (reply) => ({ ...parseSnapshot(reply), marked: /^marked$/m.test(reply.stdout) }),
});

/** Starts a broker that a run has stopped. */
export const brokerBack = defineTask<Record<never, never>, Stopped>({
  name: 'put-back-broker',
  title: () => 'put back the broker',
  label: () => 'start the broker',
  logStyle: { isSelfExplanatory: true },
  fact: () => stopped,
  diff: (state) =>
    state.marked
      ? [{ what: 'broker', from: isRunning(state) ? 'taken out' : state.unit, to: 'in service' }]
      : [],
  apply: () =>
    lines(
      underLock,
      // A running broker is left alone, even if its unit can't be started, for example because it is masked.
      sh`systemctl is-active -q ${BROKER_SERVICE} || {
  systemctl reset-failed ${BROKER_SERVICE} 2>/dev/null || :
  ${startUnit}
}`,
      writer.awaitStartup(300),
      sh`rm -f ${BROKER_MARK}`,
    ),
});

export function serverOn(broker: Broker, on: string): Component {
  return { ...serverBehind(broker), title: `${broker.name} behind the HAProxy of ${on}` };
}
