import { type Script, sh } from '../../../../lib/index.ts';
import { compareVersions } from '../../versions.ts';
import { brokerWord, brokerWriter } from '../erlang/call.ts';
import { writer } from '../erlang/writer.ts';

/** Prints whether the broker is in maintenance mode: `on` or `off`; `none` if it has no such mode or does not answer. */
export const maintenanceMode: Script = sh`${brokerWord<[]>('words:maintenance')()}
case $answer in true) echo on ;; false) echo off ;; *) echo none ;; esac`;

/** Starts maintenance mode. If the direct call fails, RabbitMQ's slower tool repeats it, and explains a second failure. */
export const enterMaintenance: Script = sh`( ${brokerWriter<[]>('maintenance:drain')()} ) || ${writer.drain()}`;

/** Ends maintenance mode if the broker is in it. */
export const leaveMaintenance: Script = sh`if [ "$( ${maintenanceMode} )" = on ]; then
  ${writer.revive()}
fi`;

/** Whether this version has a working maintenance mode: from 3.8.8 on, except 3.11.17. */
export function hasMaintenance(version: string | null | undefined): boolean {
  return !!version && version !== '3.11.17' && compareVersions(version, '3.8.8') >= 0;
}
