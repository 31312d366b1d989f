import type { Task } from '../../model/task.ts';
import { PlayError } from '../../util/errors.ts';

/** Collects what the tasks of a play manage on one host, and refuses two tasks that would overwrite each other. */
export class ClaimBook {
  readonly #held = new Map<string, Claim>();

  /** @throws PlayError `failed` that names both tasks */
  add(tasks: readonly Task[]): void {
    for (const { title, claims } of tasks) {
      for (const [thing, word] of Object.entries(claims)) {
        const held = this.#held.get(thing);
        if (held !== undefined && held.word !== word) throw conflict(thing, held, { word, task: title });
        this.#refuseRemovedFolder(thing, { word, task: title });
        if (held === undefined) this.#held.set(thing, { word, task: title });
      }
    }
  }

  /** Refuses something in a directory that another task removes. */
  #refuseRemovedFolder(thing: string, claim: Claim): void {
    if (!thing.startsWith('file /')) return;
    for (const [other, held] of claim.word === 'absent' ? this.#held : []) {
      if (other.startsWith(`${thing}/`) && held.word !== 'absent')
        throw conflict(thing, claim, { ...held, word: other });
    }
    for (let at = thing.lastIndexOf('/'); at > 'file /'.length; at = thing.lastIndexOf('/', at - 1)) {
      const folder = this.#held.get(thing.slice(0, at));
      if (folder?.word === 'absent' && claim.word !== 'absent')
        throw conflict(thing.slice(0, at), folder, { ...claim, word: thing });
    }
  }
}

interface Claim {
  readonly word: string;
  readonly task: string;
}

function conflict(thing: string, first: Claim, second: Claim): PlayError {
  return new PlayError({
    kind: 'failed',
    what: `two tasks want different states of ${thing} and would overwrite each other on every run`,
    why: `"${first.task}" wants ${first.word}\n"${second.task}" wants ${second.word}`,
    next: 'remove one of the tasks, or give both the same arguments',
    where: { task: second.task },
  });
}
