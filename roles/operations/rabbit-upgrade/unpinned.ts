import { posix } from 'node:path';
import { type Script, sh } from '../../../lib/index.ts';
import { PIN_FILE } from '../../domain/rabbitmq/install/series-pin.ts';

/** Runs a script whose apt commands ignore the series pin. The pin stays in place, so an interruption can't leave a host without it. */
export function unpinned(script: Script): Script {
  return sh`(
if [ -e ${PIN_FILE} ]; then
  unpinned=$(mktemp -d) || exit
  trap 'rm -rf -- "$unpinned"' EXIT
  cp -RL ${posix.dirname(PIN_FILE)} "$unpinned/preferences"
  rm "$unpinned/preferences/"${posix.basename(PIN_FILE)}
  export APT_CONFIG="$unpinned/apt.conf"
  printf 'Dir::Etc::preferencesparts "%s/preferences";\n' "$unpinned" >"$APT_CONFIG"
fi
(
${script}
)
)`;
}
