// In a marker, a notifier may be followed by `,playbook1:NAME`, `,origin1:HASH` and `,script1:SECONDS:BASE64`, where 1 is the version of the form.
// They identify and run a handler that has left its playbook. Earlier releases read them as unknown notifiers, which have no effect.

import { withoutSecrets } from '../util/secrets/redact.ts';
import { fileName, type Marker } from './handler-marker.ts';
import { storedOptions } from './stored-handler.ts';
import type { Handler } from './task.ts';
import { checkingPipes } from './user-pipes.ts';

/** The note for the markers of a playbook. It omits the directory, which differs between checkouts. */
export function playbookNote(playbook: string): string {
  return `playbook1:${fileName(playbook.replace(/.*\//, ''))}`;
}

/** The playbook that writes or reads markers. */
export interface MarkingPlaybook {
  readonly name: string;
  /** Tells it from the playbooks of other projects that have its name. */
  origin(): string;
}

/** The note for the markers of a project's playbook. Markers from before 0.6.0 lack it. */
export function originNote(origin: string): string {
  return `origin1:${origin}`;
}

/** A script with secrets is not stored, because its encoded form would not be masked. */
export function notesOf(handler: Handler, playbook: MarkingPlaybook | undefined): readonly string[] {
  if (playbook === undefined) return [];
  const { script } = handler;
  const notes = [playbookNote(playbook.name), originNote(playbook.origin())];
  // The form has no field for another option.
  const { timeLimit, oneAtATime: _, ...others } = storedOptions(handler);
  others satisfies Record<string, never>;
  const text = checkingPipes(script).reveal();
  if (script.secrets.length > 0 || withoutSecrets(text) !== text) return notes;
  const packed = process.getBuiltinModule('node:zlib').deflateSync(text).toString('base64');
  return [...notes, `script1:${timeLimit ?? ''}:${packed}`];
}

/** The script that a marker has stored, if any. */
export function storedScript({
  notifiers,
}: Marker): { readonly text: string; readonly timeLimit: number } | undefined {
  const [, seconds, packed] = notifiers.find((each) => each.startsWith('script1:'))?.split(':') ?? [];
  if (packed === undefined) return undefined;
  const text = String(process.getBuiltinModule('node:zlib').inflateSync(Buffer.from(packed, 'base64')));
  return { text, timeLimit: Number(seconds) || 600 };
}
