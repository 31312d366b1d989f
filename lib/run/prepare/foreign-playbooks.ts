import type { ForeignPlaybook, OpenPlaybook } from '../../model/foreign.ts';
import type { Play, Playbook } from '../../model/play.ts';
import { errorsIn, inputError } from '../../util/errors.ts';
import { perRun } from '../../util/run-scope.ts';
import type { RunOptions } from '../options.ts';

type Placeholder = Play & { readonly foreignPlaybook: ForeignPlaybook };

/** The programs that wait to run their playbooks. Undefined if the run is only prepared. */
const programs = perRun((): { waiting?: OpenPlaybook[] | undefined } => ({}));

/** Keeps the programs that `work` starts until it has ended. */
export async function withForeignPrograms<T>(work: () => Promise<T>): Promise<T> {
  const waiting: OpenPlaybook[] = [];
  programs().waiting = waiting;
  try {
    return await work();
  } finally {
    programs().waiting = undefined;
    await Promise.all(waiting.map((each) => each.close()));
  }
}

/** Replaces each placeholder with the plays of its playbook. @throws PlayError `input` */
export async function withForeignPlays(
  playbook: Playbook,
  options: RunOptions,
  warn: (text: string) => void,
  isList: boolean,
): Promise<Playbook> {
  if (!Array.isArray(playbook.plays) || !playbook.plays.some(isPlaceholder)) return playbook;
  const { foreignContext } = await import('./foreign-context.ts');
  const names = new Set(playbook.plays.map((play) => play?.name));
  const expand = async ({ foreignPlaybook, name, hosts, branches = [], ...rest }: Placeholder) => {
    const [key = hosts === 'all' ? undefined : 'hosts'] = Object.keys(rest);
    if (key) throw inputError(`${key} can't be set on the plays of ${name}`, { next: `set it in ${name}` });
    const opened = await foreignPlaybook.open(foreignContext(playbook, options));
    const { waiting } = programs();
    if (waiting) waiting.push(opened);
    else await opened.close();
    if (opened.error && !isList) throw opened.error;
    for (const { what } of opened.error ? errorsIn(opened.error) : [])
      warn(`a run would be rejected: ${what}`);
    for (const text of opened.warnings) warn(text);
    return opened.plays.map((foreignPlay) => ({
      name: uniqueName(foreignPlay.name, names),
      hosts: foreignPlay.pattern,
      branches,
      foreignPlay,
    }));
  };
  const plays: Play[] = [];
  for (const play of playbook.plays) plays.push(...(isPlaceholder(play) ? await expand(play) : [play]));
  return { ...playbook, plays };
}

function isPlaceholder(play: Play): play is Placeholder {
  return 'foreignPlaybook' in Object(play);
}

/** Events identify a play by its name, and Ansible names plays after their hosts. */
function uniqueName(wanted: string, taken: Set<string>): string {
  let name = wanted;
  for (let count = 2; taken.has(name); count += 1) name = `${wanted} (${count})`;
  taken.add(name);
  return name;
}
