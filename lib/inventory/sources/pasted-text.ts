// What a text gets when it is copied from a web page or saved by an old editor. Parsers report these in misleading terms.
import { inputError, type Place, type PlayError } from '../../util/errors.ts';
import { positionOf } from '../../util/text/literals.ts';

/** @throws PlayError `input` if a line ends with CR alone */
export function refuseCarriageReturns(text: string, file: string): void {
  const offset = text.search(/\r[^\S\r\n]*\S/);
  if (offset < 0) return;
  throw inputError('a line ends with a carriage return (CR) alone', {
    where: { file, line: positionOf(text, offset).line },
    next: 'save the file with LF or CRLF line endings',
  });
}

/** @throws PlayError `input` if a line begins with the fence of a code block */
export function refuseFence(text: string, file: string): void {
  const offset = text.search(/^\ufeff?(?:```|~~~)/m);
  if (offset < 0) return;
  throw inputError('the file contains a Markdown code fence', {
    where: { file, line: positionOf(text, offset).line, column: 1 },
    next: 'remove this line and the one that closes the fence',
  });
}

/** The error for a no-break space where the format needs an ordinary one. */
export function noBreakSpace(where: Place): PlayError {
  return inputError('found a no-break space (U+00A0) instead of a space', {
    where,
    why: 'they look the same; text that was copied from a web page often has them',
    next: 'replace each with an ordinary space',
  });
}
