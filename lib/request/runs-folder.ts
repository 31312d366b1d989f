import { defaultRunsFolder } from '../journal/folder.ts';
import { projectSettings } from '../load/configuration.ts';
import { inputError } from '../util/errors.ts';

/** The folder with the journals of the project in the current folder. @throws PlayError `input` if it has none */
export async function runsFolder(): Promise<string> {
  const { journal } = await projectSettings('.');
  if (journal !== false) return journal ?? defaultRunsFolder();
  throw inputError('the runs of this project have no journals', {
    why: 'the setting "journal" is false',
    next: 'remove it from ts-play.config.ts or TS_PLAY_JOURNAL',
  });
}
