import { atomicWrite, defineFact, defineTask, lines, sh } from '../../../../lib/index.ts';
import { brokerWord, brokerWriter } from '../../rabbitmq/erlang/call.ts';
import { setConfigFiles } from '../../rabbitmq/node/config-files.ts';
import { resource } from '../../resources.ts';

const KEY = 'quorum_queue.property_equivalence.relaxed_checks_on_redeclaration';
const CONTENT = `# Managed by ts-play: clients may declare migrated queues as classic.\n${KEY} = true`;

const setFile = sh`${setConfigFiles}
f=\${d%/*}/90-ts-play-relaxed-checks.conf`;

const isOn = brokerWord<[]>('relaxed:is_on');
const turnOn = brokerWriter<[]>('relaxed:turn_on');

/** Lets clients go on declaring a queue as classic that is a quorum queue now. For each broker, from 3.11.16 on. It needs no restart. */
export const relaxedChecks = defineTask<Record<never, never>, readonly string[]>({
  name: 'rabbit-relaxed-checks',
  title: () => 'clients may declare quorum queues as classic',
  resources: () => [resource('rabbitmq relaxed checks', 'on')],
  fact: () =>
    defineFact({
      name: 'relaxed checks on redeclaration',
      script: sh`${setFile}
if [ "$(cat "$f" 2>/dev/null)" != ${CONTENT} ]; then echo file; fi
${isOn()}
case $answer in false) echo broker ;; silent | failed) echo unknown ;; esac`,
      parse: ({ stdout }) => stdout.split('\n').filter(Boolean),
    }),
  diff(lacking) {
    if (lacking.includes('unknown')) throw new Error('the broker runs, but does not answer');
    return lacking.map((what) => ({ what, from: 'strict', to: 'relaxed' }));
  },
  apply: (_want, _changes, lacking) =>
    lines(
      setFile,
      sh`(umask 022; mkdir -p "\${f%/*}")`,
      atomicWrite(sh`"$f"`, `${CONTENT}\n`, { mode: '0644' }),
      lacking.includes('broker') && turnOn(),
    ),
});
