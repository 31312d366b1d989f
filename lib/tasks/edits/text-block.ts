import { defineTask } from '../../model/define-task.ts';
import type { Removable } from '../../model/resources/removable.ts';
import { reveal, type Secret } from '../../util/secrets/secret.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { fingerprint } from '../support/fingerprint.ts';
import { CANDIDATE, removablePath } from '../support/removable.ts';
import { insertionPoint, linesOf, placeOf, spliced } from './edit.ts';
import { type EditedFile, editType, type FileEdit, ifMissing, isSecretText } from './edited-file.ts';
import type { HostText } from './host-text.ts';

/**
 * The default markers match Ansible's `blockinfile`, so both tools find the same block. If the block occurs several
 * times, only the last copy is kept.
 */
export interface TextBlockWant extends EditedFile {
  /** The text between the markers. Required unless `state` is `absent`. An empty string removes the block. */
  readonly content?: string | Secret | undefined;
  /**
   * The marker line, in which `{mark}` becomes `BEGIN` or `END`. Each block in a file needs a different marker. Default
   * `'# {mark} ANSIBLE MANAGED BLOCK'`.
   */
  readonly marker?: string | undefined;
  /** The desired state. Default `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /** Where to insert a new block: after the last line that matches, or at the end if none does. */
  readonly insertAfter?: string | RegExp | undefined;
  /** Where to insert a new block: before the last line that matches. `'top'` means the start of the file. */
  readonly insertBefore?: string | RegExp | undefined;
  /** Use the first line that matches `insertAfter` or `insertBefore`, instead of the last. */
  readonly firstMatch?: boolean | undefined;
  /** Create the file if it does not exist. */
  readonly create?: boolean | undefined;
}

const textBlockType = editType<TextBlockWant>(
  {
    name: 'textBlock',
    argumentShape: SHAPES.TextBlockWant,
    title: ({ path, state, marker }) =>
      `block ${state === 'absent' ? 'absent from' : 'in'} ${path}${marker ? `: ${marker}` : ''}`,
    validate,
    builtInRemoval,
  },
  fileEdit,
);

/**
 * Manages a block of lines between two markers in a file.
 * @example
 * textBlock({ path: '/etc/hosts', marker: '# {mark} databases', content: '192.0.2.5 db1\n192.0.2.6 db2\n' })
 */
export const textBlock = defineTask(textBlockType);

function validate(want: TextBlockWant): void {
  const { path, content, marker = '{mark}', state, insertAfter, insertBefore } = want;
  if (content === undefined && state !== 'absent') throw new Error(`block in ${path} needs content`);
  if (!marker.includes('{mark}') || /[\n\r\0]/.test(marker))
    throw new Error(`the marker of a block in ${path} must be one line with {mark}, as in '# {mark} app'`);
  if (insertAfter !== undefined && insertBefore !== undefined)
    throw new Error(`block in ${path} takes either insertAfter or insertBefore`);
  if (bodyOf(want).some((line) => markersOf(want).some((each) => each.trim() === line.trim())))
    throw new Error(`the content of a block in ${path} contains its marker: leave that line out`);
}

function builtInRemoval(want: TextBlockWant, name: string): readonly Removable<HostText>[] {
  const { path, marker, content, secret = isSecretText(content) || undefined } = want;
  const own: Removable<HostText> = {
    type: 'textBlock',
    names: [name],
    want: { path, marker, secret, validate: want.validate?.(CANDIDATE) },
    isCreated: (_, { text }) => !linesOf(text).some((row) => row.trim() === markersOf(want)[0].trim()),
  };
  return [...(want.create ? [removablePath(want, 'emptied')] : []), own];
}

function markersOf({ marker = '# {mark} ANSIBLE MANAGED BLOCK' }: TextBlockWant): readonly [string, string] {
  return [marker.replaceAll('{mark}', 'BEGIN'), marker.replaceAll('{mark}', 'END')];
}

function bodyOf({ content = '', state }: TextBlockWant): readonly string[] {
  return state === 'absent' ? [] : linesOf(reveal(content));
}

function fileEdit(want: TextBlockWant): FileEdit {
  const [begin, end] = markersOf(want);
  const body = bodyOf(want);
  const block = body.length === 0 ? [] : [begin, ...body, end];
  const place = { ...placeOf(want.insertAfter, want.insertBefore), firstMatch: want.firstMatch };
  return {
    file: want,
    hasSecret: isSecretText(want.content),
    part: begin,
    desired: body.length === 0 ? 'absent' : fingerprint(body.join('\n')),
    change: body.length === 0 ? { what: 'block', from: 'present', to: 'absent' } : { what: 'block' },
    ifMissing: ifMissing(want.state, want.create),
    edit(text) {
      const all = linesOf(text);
      const [last, ...copies] = blocksIn(all, want).toReversed();
      if (!last) return block.length === 0 ? text : spliced(text, insertionPoint(all, place), 0, block);
      const isEqual = all.slice(last.at, last.at + last.count).join('\n') === block.join('\n');
      const next = isEqual ? text : spliced(text, last.at, last.count, block);
      return copies.reduce((rest, { at, count }) => spliced(rest, at, count, []), next);
    },
  };
}

/** Throws for a lone marker: the lines up to the next one may be somebody else's. */
function blocksIn(all: readonly string[], want: TextBlockWant): readonly { at: number; count: number }[] {
  const [begin, end] = markersOf(want).map((marker) => marker.trim());
  const lone = (at: number) =>
    new Error(`line ${at + 1} of ${want.path} is a marker without its partner: add that, or remove the line`);
  const blocks = [];
  let at: number | undefined;
  for (const [index, line] of all.entries()) {
    if (line.trim() === begin) {
      if (at !== undefined) throw lone(at);
      at = index;
    } else if (line.trim() === end) {
      if (at === undefined) throw lone(index);
      blocks.push({ at, count: index - at + 1 });
      at = undefined;
    }
  }
  if (at !== undefined) throw lone(at);
  return blocks;
}
