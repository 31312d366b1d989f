// Only a whole run can tell whether a pending handler or a `pruned` block is left over, so the parts of a run exchange notes.
// The workflow of a run on Temporal uses this file, so it must not import a module of Node.js.

/** The first character of a note. Temporal stores it. */
export const NOTE = {
  /** Its subject may be left over. */
  open: '?',
  /** Its subject is not left over on this host, or on any host. */
  closed: '=',
  closedEverywhere: '*',
  /** Anything else that the verdict needs. */
  seen: '.',
} as const;

export type Note = readonly [kind: keyof typeof NOTE, subject: string];

/** Whether the parts of the run have left a note for a host. An open note that a part has closed does not count. */
export type HasNote = (...note: Note) => boolean;
