import { lines, type Script, type Secret, sh } from '../../lib/index.ts';
import { hiding } from '../domain/rabbitmq/erlang/call.ts';
import { definitionsOf, variableOf } from '../domain/rabbitmq/erlang/program.ts';
import { BROKER_SERVICE, tool } from '../domain/rabbitmq/scripts/commands.ts';

const CHECK = 'broker_config:check_conf';

/**
 * Lets the running broker check a new rabbitmq.conf before it is installed: with an invalid file it could not start.
 * A stopped broker can't check it, so its file is installed unchecked. Only `rabbitmqctl` prints what the broker logs meanwhile.
 * @param secrets the secret values in the file, so that they can be removed from the broker's errors
 */
export function accepted(candidate: Script, secrets: readonly Secret[] = []): Script {
  const check = `${definitionsOf([CHECK])}${variableOf(CHECK)}("`;
  return lines(
    hiding(secrets),
    sh`if systemctl is-active -q ${BROKER_SERVICE}; then
  content=$(base64 <${candidate} | tr -d '\n')
  verdict=$(printf '%s' ${check} "$content" '").' | ${tool('rabbitmqctl', 'eval')} 2>&1) || :
  case $verdict in
    *ts_play_accepted* | *ts_play_unsupported*) ;;
    *refused*)
      printf 'the broker rejects the new rabbitmq.conf:\n%s\n' "$verdict" | sed '/^$/d; /^refused$/d; s/^[0-9:.]* \[error\] *//' >&2
      exit 1 ;;
  esac
fi`,
  );
}
