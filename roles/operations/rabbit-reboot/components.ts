import { defineFact, type Fact, lines, sh } from '../../../lib/index.ts';
import { type Component, OUT_FOLDER } from '../../domain/markers/out-of-service.ts';
import { startUnit, stopUnit } from '../../domain/rabbitmq/boot/boot.ts';
import { writer } from '../../domain/rabbitmq/erlang/writer.ts';
import { BROKER_SERVICE } from '../../domain/rabbitmq/node/commands.ts';

/**
 * The broker stops before its host does, while it has a network and all the time that it needs. It comes back also if its unit is
 * not enabled. The mark is that of a restart, so every rolling operation starts it after a killed run.
 */
export const broker: Component = {
  id: 'broker',
  title: 'the broker',
  probe: sh`if systemctl is-active -q ${BROKER_SERVICE}; then echo in; else echo out; fi`,
  remove: stopUnit,
  restore: lines(startUnit, writer.awaitStartup(300)),
};

/** It runs until the host goes down. If it did, it must run again afterwards. */
export const haproxy: Component = {
  id: 'haproxy',
  title: 'HAProxy',
  probe: sh`if [ ! -e ${`${OUT_FOLDER}/haproxy`} ] && systemctl is-active -q haproxy; then echo in; else echo out; fi`,
  remove: sh`:`,
  restore: sh`systemctl start haproxy`,
};

const RECORD = `${OUT_FOLDER}/rebooted`;
/** A record expires after a day (1440 minutes). */
const printRecord = sh`find ${RECORD} -mmin -1440 -exec cat {} + 2>/dev/null || :`;
const printBoot = sh`cat /proc/sys/kernel/random/boot_id`;

/**
 * The record that a host has had its cycle in a run that has not ended.
 * @param job a word for what the run does, so that another playbook does not continue it
 * @param isBeforeReboot the record counts only from the next boot on
 */
export function cycleRecord(job = '', isBeforeReboot = false): Component {
  const line = sh`"1 "${job}" "${isBeforeReboot ? sh`"$(${printBoot})"` : 'done'}`;
  return {
    id: 'rebooted',
    title: 'record of the turn',
    probe: sh`if [ "$(${printRecord})" = ${line} ]; then echo out; else echo in; fi`,
    remove: sh`echo ${line} >${RECORD}`,
    restore: sh`:`,
  };
}

export function askIsDone(job: string): Fact<boolean> {
  return defineFact({
    name: 'record of an unfinished rolling reboot',
    fresh: true,
    script: lines(printBoot, printRecord),
    parse({ stdout }) {
      const [boot, version, recorded, since] = stdout.split(/\s+/);
      return version === '1' && recorded === job && since !== boot;
    },
  });
}
