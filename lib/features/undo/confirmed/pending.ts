// Tells each run about timers of earlier runs, which could overwrite its changes.
import type { Notices } from '../../../host/payloads.ts';
import { quote, sh } from '../../../util/sh.ts';
import { STORE, setMachine, USER_STORE } from '../store/location.ts';

/** The path of a timer's unit, without `ID.service`. */
export const UNIT_PREFIX = '/etc/systemd/system/ts-play-revert-';

/** Defines `is_dead DIRECTORY`: whether the timer was a plain process that has ended, as after a reboot. */
export const defineIsDead = sh`is_dead() {
  [ -e "$1/unguarded" ] && read -r pid <"$1/pid" || return
  ! kill -0 "$pid" || { [ -r "/proc/$pid/cmdline" ] && ! grep -qF "\${1##*/}/revert" "/proc/$pid/cmdline"; }
} 2>/dev/null`;

/** Starts no program unless a timer exists. Other users see root's timer by its unit, and root sees the timer of the sudo user. */
export function pendingTimers(store: string | undefined, warn: (text: string) => void): Notices {
  const stores = store ?? sh`${STORE} "\${HOME-}"/${USER_STORE} "$home"/${USER_STORE}`;
  return {
    script: sh`${setMachine}
${defineIsDead}
home=; case \${SUDO_USER-} in '' | *[!A-Za-z0-9._@-]*) ;; *) eval "home=~$SUDO_USER" ;; esac
for store in ${stores}; do for timer in "$store"/confirm-*; do
  if [ ! -f "$timer/revert" ]; then :; elif is_dead "$timer"; then mark notice dead "$timer"; else mark notice pending "$timer"; fi
done; done
for timer in ${UNIT_PREFIX}*.service; do
  [ ! -f "$timer" ] || [ -O "$timer" ] || { timer=\${timer##*-}; mark notice pending ${STORE}/confirm-"\${timer%.*}"; }
done; unset machine home store timer`,
    onNotice(notice) {
      const directory = notice.slice(notice.indexOf('/'));
      if (notice.startsWith('dead')) warn(deadWarning(directory));
      if (notice.startsWith('pending')) warn(pendingWarning(directory));
    },
  };
}

function pendingWarning(directory: string): string {
  const verdict = quote(`${directory}/verdict`);
  return `a timer will revert the unconfirmed changes of another run, and may overwrite the changes of this run: run again afterwards. To revert now, run on the host: ln -s reverted ${verdict}; to cancel the timer: ln -s confirmed ${verdict}`;
}

function deadWarning(directory: string): string {
  return `the unconfirmed changes of another run were not reverted, because a reboot or a signal ended their timer. If this run applies a confirmed block, it accepts them and deletes the timer. Otherwise you can still revert them on the host: sh ${quote(`${directory}/revert`)}`;
}
