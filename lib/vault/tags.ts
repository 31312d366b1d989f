import { dirname } from 'node:path';
import { inputError, type Place } from '../util/errors.ts';
import { type Secret, secret } from '../util/secrets/secret.ts';
import { workingDirectory } from '../util/working-directory.ts';
import { VaultedSecret } from './current.ts';
import { isVaultText } from './envelope.ts';
import { fromCommand, fromEnvironment, fromFile } from './homes.ts';

/** Makes a secret of the text behind a tag. */
type Make = (text: string, where: Place) => Secret;

const vaulted: Make = (text, where) => {
  if (isVaultText(text)) return new VaultedSecret(text, where);
  throw inputError('a value with the tag !vault is not encrypted', {
    where,
    why: 'it must be a block that begins with $ANSIBLE_VAULT',
    next: 'ts-play vault encrypt-string --name NAME',
  });
};

/** The YAML tags of secrets. */
const TAGS: Readonly<Record<string, Make>> = {
  '!vault': vaulted,
  '!vault-encrypted': vaulted,
  '!secret': (text) => secret(text),
  '!secret-env': (text, where) => fromEnvironment(text.trim(), () => where),
  '!secret-command': (text, where) => fromCommand(text.trim(), () => where, folderOf(where)),
  '!secret-file': (text, where) => fromFile(text.trim(), () => where, folderOf(where)),
};

/** Whether a YAML tag marks a secret. */
export function isSecretTag(tag: string | undefined): tag is string {
  return tag !== undefined && Object.hasOwn(TAGS, tag);
}

/** The secret that a value with this tag means. @throws PlayError `input` if the value can't be one */
export function taggedSecret(tag: string, text: unknown, where: Place): Secret {
  const make = TAGS[tag];
  if (make !== undefined && typeof text === 'string' && text !== '') return make(text, where);
  throw inputError(`the tag ${tag} needs a string`, { where });
}

/** Commands and relative paths start in the folder of the file that names them. */
function folderOf({ file }: Place): string {
  return file === undefined || file.startsWith('-e') ? workingDirectory() : dirname(file);
}
