// The scripts that bring the signing key of a repository to the host.
import { lines, type Script, sh } from '../../../util/sh.ts';
import { downloadTo } from '../../support/download.ts';
import { abort } from '../../support/programs.ts';
import { ARMOUR, isKeyUrl, type Repository, type RepositoryFiles } from './repository.ts';

/** For a key with a URL: sets `$key` to the ASCII-armored key. A script downloads the key only once, so it installs the key that it has tested. */
export function downloadKey({ name, key, keySha256 }: Repository): Script | undefined {
  if (!isKeyUrl(key)) return undefined;
  return sh`if [ "\${key_of-}" != ${name} ]; then key_of=${name}; key=$(
set -e
copy=$(mktemp); trap 'rm -f -- "$copy"' EXIT
${downloadTo(key, keySha256?.toLowerCase(), sh`"$copy"`, 'give the key as a path')}
if grep -qF -e ${ARMOUR} "$copy"; then cat "$copy"; exit; fi
# A binary key starts with the tag of a public key packet.
od -An -tx1 -N1 "$copy" | grep -qE '98|99|9a|c6' || ${abort(`${key} is not an OpenPGP public key`)}
printf '%s\n\n' ${ARMOUR}; base64 -w 64 "$copy"; printf '%s\n' ${ARMOUR.replace('BEGIN', 'END')}
); fi`;
}

/** Writes the key to the directory `$stage`. */
export function stageKey(repository: Repository): Script {
  const download = downloadKey(repository);
  const print = download ? sh`printf '%s\n' "$key"` : sh`printf %s ${repository.key}`;
  return lines(download, sh`${print} >"$stage/"${repository.name}.asc`);
}

/** The key's file. It needs {@link downloadKey}. */
export function keyFile(path: string, { key }: Repository): RepositoryFiles['files'][number] {
  return {
    path,
    content: isKeyUrl(key) ? { right: 'any', write: sh`printf '%s\n' "$key" >"$candidate"` } : key,
  };
}

/** A comment for the repository's file, so that another URL or checksum counts as a change. */
export function keyComment({ key, keySha256 }: Repository): string {
  return isKeyUrl(key) ? `# Key: ${[key, keySha256 ?? []].flat().join(' ')}\n` : '';
}
