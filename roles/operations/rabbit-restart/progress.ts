import { defineFact, type StepContext, sh } from '../../../lib/index.ts';
import { OUT_FOLDER, recordOf } from '../../domain/markers/out-of-service.ts';

/** The record on a host that it is done in the current rolling restart, which may take several runs. */
export const rolled = recordOf('rolled', 'record of the rolling restart');

/** Records expire after a day (1440 minutes): a later run restarts all hosts again. */
const askRolled = defineFact<boolean>({
  name: 'record of an unfinished rolling restart',
  fresh: true,
  script: sh`find ${`${OUT_FOLDER}/rolled`} -mmin -1440 2>/dev/null`,
  parse: ({ stdout }) => stdout.trim() !== '',
});

/** Hosts that are done in an unfinished rolling restart. */
export async function rolledHosts<V>(
  { query }: Pick<StepContext<V>, 'query'>,
  hosts: readonly { readonly name: string }[],
): Promise<ReadonlySet<string>> {
  const answers = await query(hosts, askRolled);
  return new Set([...answers].flatMap(([name, was]) => (was ? [name] : [])));
}
