import { NOTE } from '../../../run/schedule/hosts/leftover-notes.ts';
import type { HostNotes } from '../protocol.ts';

/** Collects the notes of all parts. Most hosts have the same notes, and share one text. */
export class Notes {
  readonly #byHost = new Map<string, string>();

  add(groups: readonly HostNotes[] = []): void {
    for (const { notes, hosts } of groups)
      for (const [known, some] of Map.groupBy(hosts, (host) => this.#byHost.get(host) ?? '')) {
        const all = [...new Set([...(known.match(/\S+/g) ?? []), ...notes])].sort().join(' ');
        for (const host of some) this.#byHost.set(host, all);
      }
  }

  get all(): readonly HostNotes[] {
    const groups = Map.groupBy(this.#byHost, ([, notes]) => notes);
    return [...groups].map(([notes, some]) => ({
      notes: notes.split(' '),
      hosts: some.map(([host]) => host),
    }));
  }

  /** The hosts with an open note that no part has closed, without their other open notes. */
  get open(): readonly HostNotes[] {
    const { all } = this;
    const subjects = (notes: readonly string[], kind: string) =>
      notes.flatMap((note) => (note.startsWith(kind) ? note.slice(1) : []));
    const everywhere = new Set(all.flatMap(({ notes }) => subjects(notes, NOTE.closedEverywhere)));
    return all.flatMap(({ notes, hosts }) => {
      const closed = new Set(subjects(notes, NOTE.closed));
      const isClosed = (subject: string) => closed.has(subject) || everywhere.has(subject);
      const left = notes.filter((note) => !note.startsWith(NOTE.open) || !isClosed(note.slice(1)));
      return subjects(left, NOTE.open).length > 0 ? { notes: left, hosts } : [];
    });
  }
}
