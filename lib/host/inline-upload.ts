import { readFileSync, statSync } from 'node:fs';
import { UPLOADS } from '../model/host-state.ts';
import { INLINE_UPLOAD_LIMIT, type Upload, uploadedPath } from '../model/task.ts';
import { lines, type Script, sh } from '../util/sh.ts';
import { sha256Of } from '../util/sha256.ts';

/**
 * The script with its upload as text, so that it needs no round trip of its own. The file has no name on the host, so an
 * interrupted run leaves nothing, and the script can only read it. No listener may get the result.
 * @returns undefined if the file is large, or has changed
 */
export function withInlineUpload(script: Script, upload: Upload): Script | undefined {
  const { from, made, sha256, isVerifiedByScript } = upload;
  if ((made ?? statSync(from)).size > INLINE_UPLOAD_LIMIT) return undefined;
  const bytes = made ? Buffer.concat([...made.chunks()]) : readFileSync(from);
  if (!isVerifiedByScript && sha256Of(bytes) !== sha256) return undefined;
  return lines(
    sh`upload=$(mktemp ${UPLOADS[0]}XXXXXX 2>/dev/null || mktemp ${UPLOADS[1]}XXXXXX)
exec 7<"$upload"; rm -f -- "$upload"
printf %s ${bytes.toString('base64')} | base64 -d >/proc/self/fd/7`,
    script.withPath(uploadedPath(upload), '/proc/self/fd/7'),
  );
}
