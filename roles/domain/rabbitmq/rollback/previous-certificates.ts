// A broker reads new certificates without a restart. If they come with new settings, their copies stay for that restart, so that both go back.
import { type Handler, lines, type Script, sh, type Task, until } from '../../../../lib/index.ts';
import { brokerWord } from '../erlang/call.ts';
import { BROKER_SERVICE } from '../node/commands.ts';
import {
  forgetPemCopies,
  forgetSettled,
  isAlikeIn,
  keep,
  keepingPrevious,
  listChanged,
  readStart,
  rereadCertificates,
  restorePrevious,
} from './previous-settings.ts';

/** Sets `$answer` to `ok`, or to why a handshake at one of the broker's ports fails. */
const tryTls: () => Script = brokerWord<[]>('visits:tls_fault');

/** The same tasks, but before one of these files changes, all are kept: only together, and only if handshakes work with them. */
export function keepingCertificates(paths: readonly string[], tasks: readonly Task[]): readonly Task[] {
  const keepAll = () => sh`(
${tryTls()}
if [ "$answer" = ok ]; then
${lines(...paths.map(keep))}
fi
)`;
  return keepingPrevious(paths, tasks, keepAll);
}

/**
 * Makes the broker serve its new certificate. If handshakes fail then, it gets all previous files back. One that comes with new settings
 * for TLS, such as its key's password, is left to the restart.
 */
export function certificatesReloaded(): Handler {
  return {
    name: 'reload the certificates of the broker',
    // With TLS between nodes, the broker may reject our tools until it reads the new certificate. It does so every two
    // minutes.
    script: sh`reread() {
${rereadCertificates()}
}
handshake() {
${tryTls()}
}
patiently() {
  n=0
  while systemctl is-active -q ${BROKER_SERVICE}; do
    "$1"
    case $answer in stopped | silent | failed) ;; *) return 0 ;; esac
    n=$((n + 1))
    if [ "$n" -ge 30 ]; then answer='it does not answer'; return 1; fi
    sleep 4
  done
  answer=ok
}
${forgetSettled}
${readStart}
changed= renewed= restarts= waits=
if [ "$kept_for" = "$started" ]; then changed=$( ${listChanged} ); fi
for f in $changed; do
  case $f in
    *.pem) renewed=yes ;;
    */rabbitmq.conf) restarts=yes; ${isAlikeIn('ssl')} || waits=yes ;;
    */advanced.config) restarts=yes waits=yes ;;
  esac
done
if [ -z "$renewed" ]; then patiently reread; exit; fi
if [ -n "$waits" ]; then patiently handshake; exit; fi
if patiently reread && patiently handshake && { [ "$answer" = ok ] || patiently handshake; } && [ "$answer" = ok ]; then
  if [ -z "$restarts" ]; then
    ${forgetPemCopies}
  fi
  exit 0
fi
why=$answer
${restorePrevious}
patiently reread || :
echo "TLS fails with the new certificate or key ($why), so the broker has its previous files again; its log says more" >&2
exit 1`,
  };
}

/** After a restart with new certificates: waits until handshakes work. */
export function servesTls(host: string): Task {
  return until({
    that: `TLS works at ${host}`,
    probe: sh`answer=ok
case $( ${listChanged} ) in *.pem*)
${tryTls()}
esac
printf '%s\n' "$answer"`,
    holds: ({ stdout }) => stdout === 'ok' || `a handshake fails with the new certificate or key: ${stdout}`,
    within: 15,
    next: `the log of ${host} has details: check the key's password and type, and the settings ssl_options.*`,
  });
}
