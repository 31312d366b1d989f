import { createReadStream } from 'node:fs';
import { inputError, messageOf, PlayError } from '../util/errors.ts';
import { LIMITS } from '../util/limits.ts';
import { orUndefined } from '../util/or-undefined.ts';

/**
 * Calls `take` with each line of a journal, or each item of a plan, and its number. A run that was killed may have written only a
 * part of its last line, which is left out.
 * @throws PlayError `input`
 */
export async function eachLine(file: string, take: (line: string, number: number) => void): Promise<void> {
  let rest = '';
  let count = 0;
  let isList: boolean | undefined;
  try {
    for await (const read of createReadStream(file, 'utf8') as AsyncIterable<string>) {
      // An editor may have added a byte order mark.
      const chunk = isList === undefined ? read.replace(/^\ufeff/, '') : read;
      isList ??= /^\s*\[/.test(chunk);
      const [first = '', ...others] = isList ? [chunk] : chunk.split('\n');
      rest += first;
      for (const next of others) {
        count += 1;
        if (rest.trim() !== '') take(rest, count);
        rest = next;
      }
      if (!isList && rest.length > LIMITS.wholeJournal)
        throw inputError('the line is too long for an event of a run', { where: { file, line: count + 1 } });
    }
  } catch (thrown) {
    if (thrown instanceof PlayError) throw thrown;
    throw inputError(`can't read the journal ${file}`, {
      why: messageOf(thrown),
      next: 'give the path of an existing file, or a number that `ts-play runs` lists',
    });
  }
  if (isList) for (const [index, item] of itemsOf(rest, file).entries()) take(item, index + 1);
  else if (orUndefined(() => JSON.parse(rest)) !== undefined) take(rest, count + 1);
}

function itemsOf(text: string, file: string): readonly string[] {
  try {
    return (JSON.parse(text) as readonly unknown[]).map((each) => JSON.stringify(each));
  } catch {
    throw inputError('the file is incomplete or not valid JSON', { where: { file } });
  }
}
