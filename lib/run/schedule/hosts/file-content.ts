import type { Script } from '../../../util/sh.ts';

/** A command that prints a file or a crontab in base64. */
const ENCODES = /\bbase64 <|\| base64(?! -d)/;
/** Checksums, runs of base64, and the short last line of base64. */
const CONTENT =
  /\b[0-9a-f]{64}\b|[A-Za-z\d+/]{76}(?:\s[A-Za-z\d+/=]{4,76}(?=['\s]|$))*|(?<=^ ?)(?![a-z]+$|\d+$)(?:[A-Za-z\d+/=]{4})+(?='|$)/gm;

/** Masks file content and its checksums in a script or its output, because a file may contain secrets that the run does not know. */
export function withoutContent(text: string, script: Script): string {
  return ENCODES.test(String(script)) ? text.replaceAll(CONTENT, '***') : text;
}
