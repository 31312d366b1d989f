import { defineFact, defineTask, sh, type TaskType } from '../../../../lib/index.ts';
import { ctl, evaluate } from '../../rabbitmq/scripts/commands.ts';
import { setConfigFiles } from '../../rabbitmq/scripts/config-files.ts';

const KEY = 'quorum_queue.property_equivalence.relaxed_checks_on_redeclaration';
const VARIABLE = 'quorum_relaxed_checks_on_redeclaration';
const CONTENT = `# Managed by ts-play: clients may declare migrated queues as classic.\n${KEY} = true`;

const setFile = sh`${setConfigFiles}
f=\${d%/*}/90-ts-play-relaxed-checks.conf`;

const askOrEval = (expression: string) => sh`{ ${evaluate(expression)} || ${ctl('eval', expression)}; }`;

export const relaxedChecksType: TaskType<Record<never, never>, readonly string[]> = {
  name: 'rabbit-relaxed-checks',
  title: () => 'clients may declare quorum queues as classic',
  claims: () => ({ 'rabbitmq relaxed checks': 'on' }),
  fact: () =>
    defineFact({
      name: 'relaxed checks on redeclaration',
      script: sh`${setFile}
if [ "$(cat "$f" 2>/dev/null)" != ${CONTENT} ]; then echo file; fi
case $( ${askOrEval(`application:get_env(rabbit, ${VARIABLE}, false).`)} 2>/dev/null) in *false*) echo broker ;; esac`,
      parse: ({ stdout }) => stdout.split('\n').filter(Boolean),
    }),
  diff: (lacking) => lacking.map((what) => ({ what, from: 'strict', to: 'relaxed' })),
  apply: (_want, _changes, lacking) => sh`${setFile}
(umask 022; mkdir -p "\${f%/*}"; printf '%s\n' ${CONTENT} >"\${f%/*}/.ts-play.new")
sync "\${f%/*}/.ts-play.new"
mv "\${f%/*}/.ts-play.new" "$f"
${lacking.includes('broker') ? askOrEval(`application:set_env(rabbit, ${VARIABLE}, true).`) : sh`:`} >/dev/null`,
};

/** Lets clients go on declaring a queue as classic that is a quorum queue now. For each broker, from 3.11.16 on. It needs no restart. */
export const relaxedChecks = defineTask(relaxedChecksType);
