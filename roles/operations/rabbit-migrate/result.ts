import type { StepContext } from '../../../lib/index.ts';
import { few } from '../../domain/few.ts';
import { askResults, tally } from '../../domain/migration/move/messages.ts';
import { STAGING_PREFIX } from '../../domain/migration/move/names.ts';
import type { Conversion } from './plan.ts';

/**
 * Reports the pauses and the counts, as far as the broker has seen them since its start.
 * @param conversions those of this run
 */
export async function showResult(
  { query, report, warn }: Pick<StepContext<unknown>, 'query' | 'report' | 'warn'>,
  actor: string,
  id: string,
  conversions: readonly Conversion[],
): Promise<void> {
  const [own, out, back] = await Promise.all(
    [id, `${id} out`, `${id} back`].map(async (each) =>
      (await query([{ name: actor }], askResults(each))).get(actor),
    ),
  );
  const returned = back?.moved ?? [];
  const staged = (out?.moved ?? []).map((each) => ({
    ...each,
    vhost: each.vhost.replace(STAGING_PREFIX, ''),
  }));
  const { duplicates, shortfall } = tally([...staged, ...returned]);
  const { messages } = tally(returned);
  const pauses = Object.entries(own?.pauses ?? {}).map(([vhost, pause]) => ({ vhost, ...pause }));
  report({
    title: 'result of the migration',
    text: [
      ...pauses.map(
        ({ vhost, queues, ms }) =>
          `virtual host ${vhost}: ${queues} quorum queues, closed for ${(ms / 1000).toFixed(1)} s`,
      ),
      `${messages} messages were moved, with ${duplicates > 0 ? 'at most ' : ''}${duplicates} duplicates`,
    ].join('\n'),
    data: { pauses, messages, duplicates },
  });
  for (const note of own?.notes ?? []) warn(note);
  if (shortfall !== undefined) warn(shortfall);
  const late = pauses.flatMap(({ vhost, classic }) => {
    const known = conversions.find((each) => each.vhost === vhost)?.staying;
    return known ? classic.filter((name) => !known.includes(name)).map((name) => `${name} on ${vhost}`) : [];
  });
  if (late.length > 0)
    warn(
      `these queues were declared after the report, and are still classic; run this again for them: ${few(late)}`,
    );
}
