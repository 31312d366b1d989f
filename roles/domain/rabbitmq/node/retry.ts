import { type Script, sh } from '../../../../lib/index.ts';

/** Runs a command that may fail for a moment, up to five times within about ten seconds. */
export function retried(command: Script): Script {
  return sh`n=0
until ${command}; do
  n=$((n + 1))
  if [ "$n" -ge 5 ]; then exit 1; fi
  sleep 2
done`;
}
