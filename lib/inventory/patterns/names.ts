import { inputError } from '../../util/errors.ts';
import { globRegex } from '../../util/text/glob.ts';
import { compile, translateRegex } from '../../util/text/python-regex.ts';

/** A test for names: `~regex` matches at the start of the name, anything else is a glob for the whole name. */
export function nameTest(text: string): (name: string) => boolean {
  const regex = text.startsWith('~') ? pythonRegex(text.slice(1)) : hostGlob(text);
  return (name) => regex.test(name);
}

/** Whether the text can match several names. */
export function isWild(text: string): boolean {
  return text.startsWith('~') || /[*?[]/.test(text);
}

/** `*`, `?`, `[abc]`, `[a-c]` and `[!abc]`, as in the shell. */
function hostGlob(glob: string): RegExp {
  const posix = /\[:\w+:\]/.exec(glob)?.[0];
  if (posix) {
    throw inputError(`"${posix}" in the host pattern "${glob}" is not supported`, {
      next: 'write the characters, as in [a-z0-9]',
    });
  }
  try {
    return globRegex(glob, 'sets');
  } catch {
    throw inputError(`the host pattern "${glob}" is malformed`, {
      why: 'a range in its brackets begins after its end',
      next: 'write the lower bound first, as in [a-f]',
    });
  }
}

/**
 * The regular expression of a `~regex` in a host pattern: in Python's syntax, as in Ansible, and matching at the start of
 * a name.
 * @throws PlayError of kind `input` with the construct that is not supported and its position
 */
export function pythonRegex(regex: string): RegExp {
  const { source, flags } = translateRegex(regex, '', `~${regex}`);
  return compile({ source: `(?<!\\p{Any})(?:${source})`, flags }, `~${regex}`);
}
