import type { ExtraVars } from '../../../inventory/vars/extra-vars.ts';
import { asPlayError, PlayError } from '../../../util/errors.ts';
import { withoutSecrets } from '../../../util/secrets/redact.ts';
import type { RunOptions } from '../../options.ts';
import type { PlannedPlay } from '../plan.ts';
import { layOutOffline } from './offline-layout.ts';
import { type Stage, stagesOf } from './stage.ts';
import { TagBook } from './tag-book.ts';

/** A play, with what is known of it before a run. */
export interface ListedPlay {
  readonly name: string;
  readonly pattern: string;
  /** The hosts within the limit, in order. */
  readonly hosts: readonly string[];
  /**
   * The play's own tasks are the role `tasks`. `tasks` has titles, and `null` in place of those that depend on facts of
   * the hosts.
   */
  readonly roles: readonly { readonly name: string; readonly tasks: readonly (string | null)[] }[];
}

interface Listing {
  readonly plays: readonly PlannedPlay[];
  readonly options: RunOptions;
  readonly extra: ExtraVars;
}

/** Calls the functions that return tasks. @throws PlayError `input` if that of a play throws: it would stop a run half-way */
export function listPlays({ plays, options, extra }: Listing): Promise<readonly ListedPlay[]> {
  return Promise.all(
    plays.map(async (play) => {
      const roles = [];
      const tasks: (string | null)[] = [];
      for (const stage of stagesOf(play, { options, extra, tags: new TagBook(options) })) {
        tasks.push(...(await titlesOf(stage, play, options)));
        if (stage.last) roles.push({ name: stage.role, tasks: tasks.splice(0) });
      }
      return { name: play.name, pattern: play.play.hosts, hosts: play.hosts.map(({ name }) => name), roles };
    }),
  );
}

/** Each title once. Handlers are left out, because they run only after a change. */
async function titlesOf(
  stage: Stage,
  play: PlannedPlay,
  options: RunOptions,
): Promise<readonly (string | null)[]> {
  try {
    const titles = new Set<string>();
    const { needsFacts } = await layOutOffline(stage, play, options, (task) => {
      if (stage.selected(task) && task.type !== 'handler') titles.add(task.title);
    });
    return [...new Set([...titles].map((title) => withoutSecrets(title))), ...(needsFacts ? [null] : [])];
  } catch (thrown) {
    if (stage.role !== 'tasks') return [null];
    throw new PlayError({ ...asPlayError(thrown, 'input').toTrouble(), kind: 'input' });
  }
}
