import { isUtf8 } from 'node:buffer';
import { Cause } from '../util/cause.ts';
import { inputError, type Place, type PlayError } from '../util/errors.ts';
import { isCommandLine } from '../util/run-scope.ts';
import { decrypt, encrypt, prepare } from './cipher.ts';
import { type Envelope, formatEnvelope, parseEnvelope } from './envelope.ts';

/** A vault password and its name. */
export interface Identity {
  /** The vault id; `default` if the user gave none. */
  readonly id: string;
  /** Where the password comes from, for messages. */
  readonly from: string;
  /** The password; it is read when it is first needed. @throws PlayError `input` */
  password(): Buffer;
  /** Whether `password` would wait for a script. */
  isSlow?(): boolean;
  /** Runs that script in advance. */
  load?(): Promise<void>;
}

/** A decrypted text, and the password that fitted. */
export interface Opened {
  readonly plain: Buffer;
  readonly identity: Identity;
  /** The vault id in the text; undefined in format 1.1. */
  readonly id: string | undefined;
  /** @throws PlayError `input` unless the content is valid UTF-8 */
  asText(): string;
}

/** Decrypts with any of several passwords. The one with the vault id of the text is tried first, as in Ansible. */
export class Vault {
  readonly identities: readonly Identity[];

  constructor(identities: readonly Identity[]) {
    this.identities = identities;
  }

  /**
   * Decrypts a text while the program waits.
   * @param subject what the text is, for errors: `the value` or `the file`
   * @throws PlayError `input`
   */
  open(text: string, subject: string, where: Place): Opened {
    const envelope = read(text, subject, where);
    for (const identity of this.#ordered(envelope)) {
      const password = identity.password();
      let plain = decrypt(password, envelope);
      // Earlier versions trimmed the byte A0, as in a final "à", from a password file before they encrypted.
      if (password.includes(0xa0))
        plain ??= decrypt(Buffer.from(password.toString('latin1').trim(), 'latin1'), envelope);
      if (plain === undefined) continue;
      const asText = () => {
        if (isUtf8(plain)) return plain.toString();
        throw inputError(`${subject} is not text: its decrypted bytes are not valid UTF-8`, { where });
      };
      return { plain, identity, id: envelope.id, asText };
    }
    throw this.#locked(envelope, subject, where);
  }

  /** The same without blocking the program: many texts are decrypted at the same time. */
  async openLater(text: string, subject: string, where: Place): Promise<Opened> {
    const envelope = read(text, subject, where);
    for (const identity of this.#ordered(envelope)) {
      if (identity.isSlow?.()) await identity.load?.();
      await prepare(identity.password(), envelope);
      if (decrypt(identity.password(), envelope) !== undefined) break;
    }
    return this.open(text, subject, where);
  }

  #ordered({ id }: Envelope): readonly Identity[] {
    const fits = (identity: Identity) => identity.id === (id ?? 'default');
    return [...this.identities.filter(fits), ...this.identities.filter((each) => !fits(each))];
  }

  #locked({ id }: Envelope, subject: string, where: Place): PlayError {
    const tried = this.identities.map((identity) => `${identity.id} (${identity.from})`).join(', ');
    const named = id === undefined ? '' : ` with the vault id "${id}"`;
    const rest = { where, next: howToUnlock(id) };
    if (tried === '')
      return inputError(`${subject} is encrypted with Ansible Vault, but there is no vault password`, {
        ...rest,
        cause: new Cause('no-vault-password'),
      });
    const why = `it was encrypted${named || ' without a vault id'}; tried: ${tried}`;
    return inputError(`no vault password decrypts ${subject}`, { ...rest, why });
  }
}

function howToUnlock(id: string | undefined): string {
  if (!isCommandLine())
    return `pass the password file to run() as vaultId: '${id === undefined ? '' : `${id}@`}FILE', or to loadInventory() as vault: { passwordFiles: ['FILE'] }; only runRequest() reads ts-play.config.ts`;
  return id === undefined
    ? 'add --ask-vault-pass, or --vault-password-file FILE'
    : `add --vault-id ${id}@prompt, or --vault-id ${id}@FILE`;
}

/** Encrypts with the password of an identity. @returns a text that `ansible-vault` can read */
export function seal(plain: Buffer, { password }: Identity, id: string | undefined): string {
  return formatEnvelope(encrypt(password(), plain, id));
}

function read(text: string, subject: string, where: Place): Envelope {
  try {
    return parseEnvelope(text);
  } catch (error) {
    throw inputError(`${subject} is not valid Ansible Vault data`, {
      where,
      why: (error as Error).message,
      next: 'encrypt it again: ts-play vault encrypt-string, or ts-play vault encrypt FILE',
    });
  }
}
