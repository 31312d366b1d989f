import { readSync } from 'node:fs';
import type { Program } from '../../model/programs.ts';
import { openFile } from '../../util/files/open-file.ts';
import { sh } from '../../util/sh.ts';
import { type SourceFile, sourceFile } from '../files/support/source-file.ts';
import { FIND, forChanges } from '../support/programs.ts';
import { type Sourced, sourceName, sourcePrograms } from './source.ts';
import type { Unpacking } from './unpack.ts';

/** `isBuiltIn`: a tar that is not GNU's may unpack it by itself. */
const FORMATS = [
  { name: 'gzip', magic: '1f8b', suffix: /\.t?gz$/, isBuiltIn: true },
  { name: 'bzip2', magic: '425a68', suffix: /\.t?bz2?$/, isBuiltIn: true, other: 'lbzip2' },
  { name: 'xz', magic: 'fd377a585a00', suffix: /\.t?xz$/, isBuiltIn: true, from: 'xz-utils' },
  { name: 'zstd', magic: '28b52ffd', suffix: /\.t?zst$/ },
  { name: 'unzip', magic: '504b0304', suffix: /\.zip$/ },
];

/** What the host needs to unpack an archive. The format of a URL is known only by its name. */
export function archivePrograms(want: Sourced & Unpacking): readonly Program[] {
  const { source } = want;
  const isFor = forChanges('archive', 'members');
  const start = 'path' in source ? startOf(sourceFile(source.path, want.decrypt)) : '';
  const formats = FORMATS.filter(({ magic, suffix }) =>
    'url' in source ? suffix.test(sourceName(want)) : 'onHost' in source || start.startsWith(magic),
  );
  const unpackers = formats.map(({ name, from, magic, isBuiltIn, other }) => {
    const tests = [
      other && sh`command -v ${other}`,
      isBuiltIn && sh`! tar --version | grep -q GNU`,
      'onHost' in source && sh`! od -A n -t x1 -N 6 <${source.onHost} | tr -d ' ' | grep -q ${`^${magic}`}`,
    ].flatMap((each) => each || []);
    return {
      name,
      from,
      isFor,
      test: tests.reduce((all, each) => sh`${all} || ${each}`, sh`command -v ${name}`),
    };
  });
  const excluding = {
    name: 'tar with --exclude',
    from: 'tar',
    test: sh`tar -c --exclude=x -f - /dev/null`,
    isFor,
  };
  return [
    ...sourcePrograms(want, isFor),
    { name: 'tar', isFor },
    { ...FIND, isFor: forChanges() },
    ...([want.exclude ?? []].flat().length > 0 ? [excluding] : []),
    ...unpackers,
  ];
}

/** The first bytes of a file, in hex. */
function startOf({ path, decrypted }: SourceFile): string {
  if (decrypted) return decrypted.bytes.toString('hex', 0, 6);
  const bytes = Buffer.alloc(6);
  using file = openFile(path);
  readSync(file.fd, bytes);
  return bytes.toString('hex');
}
