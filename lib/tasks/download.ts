import { posix } from 'node:path';
import { defineFact } from '../model/fact.ts';
import { type Apply, defineTask, type TaskType, uploadedPath } from '../model/task.ts';
import { lines, sh } from '../util/sh.ts';
import { localFile } from './support/checksum.ts';
import { absoluteSource, type FileSource, download as fetch, validateSource } from './support/download.ts';
import { hostPath } from './support/paths.ts';
import { replaceFile } from './support/replace.ts';

/** A file with a known checksum. A new file gets mode 0644. */
export interface DownloadWant {
  /** The file: a path on the controller, or a URL that the host downloads. */
  readonly source: FileSource;
  /** The file's checksum in hex; always checked. */
  readonly sha256: string;
  /** Absolute path on the host; missing parents are created. */
  readonly to: string;
}

export const downloadType: TaskType<DownloadWant, string> = {
  name: 'download',
  title: ({ to }) => `download ${to}`,
  claims: ({ to, sha256 }) => ({ [`file ${hostPath(to)}`]: `download ${sha256.toLowerCase()}` }),
  localPaths: absoluteSource,
  validate({ source, sha256, to }) {
    hostPath(to);
    validateSource('a download', source, sha256);
  },
  fact: ({ to }) =>
    defineFact({
      name: `checksum of ${to}`,
      script: sh`if [ -f ${hostPath(to)} ]; then sha256sum <${hostPath(to)}; elif [ -d ${hostPath(to)} ]; then echo directory; fi`,
      parse({ stdout }) {
        if (stdout === 'directory') throw new Error(`${to} is a directory: add the name of the file`);
        return stdout.slice(0, 64);
      },
    }),
  diff: (sum, { sha256 }) =>
    sum === sha256.toLowerCase()
      ? []
      : [
          {
            what: 'file',
            from: sum === '' ? 'absent' : sum.slice(0, 12),
            to: sha256.slice(0, 12).toLowerCase(),
          },
        ],
  apply,
};

/** A file from a URL or the controller, with its sha256; for large files whose content is known. */
export const download = defineTask(downloadType);

function apply({ source, sha256: given, to }: DownloadWant): Apply {
  const path = hostPath(to);
  const sha256 = given.toLowerCase();
  return {
    script: lines(
      sh`mkdir -p -- ${posix.dirname(path)}`,
      replaceFile({
        path,
        attributes: {},
        content:
          'path' in source
            ? sh`cat <${uploadedPath({ sha256 })} >"$candidate"`
            : fetch(source.url, sha256, sh`"$candidate"`, 'give the file as a path'),
      }),
    ),
    uploads: 'path' in source ? [{ from: localFile(source.path).path, sha256 }] : [],
  };
}
