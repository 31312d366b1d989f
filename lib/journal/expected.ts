import { type Durations, readDurations } from './durations.ts';
import { defaultRunsFolder } from './folder.ts';

/**
 * How long tasks took in earlier runs of a playbook. The journals are read when the first question is asked: by then a task is
 * running for a while, so the controller has time.
 */
export function expectedDurations(journal: string | false | undefined, playbook: string): Durations {
  let known: Durations | undefined;
  return (task) => {
    if (known === undefined && journal !== false) {
      known = () => undefined;
      readDurations(journal ?? defaultRunsFolder(), playbook).then(
        (read) => {
          known = read;
        },
        // The folder can't be read. The warning about the journal of this run says so.
        () => {},
      );
    }
    return known?.(task);
  };
}
