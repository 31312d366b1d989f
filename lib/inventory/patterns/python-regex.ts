import { compile, translateRegex } from '../../util/text/python-regex.ts';

/**
 * The regular expression of a `~regex` in a host pattern: in Python's syntax, as in Ansible, and matching at the start of
 * a name.
 * @throws PlayError of kind `input` with the construct that is not supported and its position
 */
export function pythonRegex(regex: string): RegExp {
  const { source, flags } = translateRegex(regex, '', `~${regex}`);
  return compile({ source: `(?<!\\p{Any})(?:${source})`, flags }, `~${regex}`);
}
