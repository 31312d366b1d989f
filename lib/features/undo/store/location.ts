import { sh } from '../../../util/sh.ts';

/** Root's store. */
export const STORE = '/var/lib/ts-play/undo';
/** The store of another user, relative to the home directory. Hosts may share a home, so the name contains `$machine`. */
export const USER_STORE = sh`.local/state/ts-play/undo-"$machine"`;

export const setMachine = sh`machine=
{ read -r machine </etc/machine-id || read -r machine </proc/sys/kernel/hostname || :; } 2>/dev/null`;

/** The directory that replaces the default stores. @param option the option `undo` of the run */
export function customStore(option: boolean | string | undefined): string | undefined {
  return /^\/.+/.exec(String(undoSetting(option)))?.[0];
}

/** The option `undo` of a run, with its default from the environment. */
export function undoSetting(option: boolean | string | undefined): boolean | string {
  const setting = option ?? (process.env['TS_PLAY_UNDO'] || true);
  return setting === 'true' || (setting !== 'false' && setting);
}
