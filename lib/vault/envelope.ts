/** The first characters of everything that Ansible Vault has encrypted. */
const HEADER = '$ANSIBLE_VAULT';
/** Characters in a line. */
const WIDTH = 80;

/** The parts of a text that Ansible Vault has encrypted. */
export interface Envelope {
  /** The vault id: a name for the password, only a hint. Undefined in format 1.1. */
  readonly id: string | undefined;
  readonly salt: Buffer;
  /** HMAC-SHA256 of the encrypted bytes. */
  readonly hmac: Buffer;
  readonly bytes: Buffer;
}

/** Whether Ansible Vault has encrypted a text. */
export function isVaultText(text: string): boolean {
  return text.startsWith(HEADER);
}

/** Reads the formats 1.1 and 1.2. @throws Error with the reason if the text is damaged or has another format */
export function parseEnvelope(text: string): Envelope {
  const [header = '', ...lines] = text.split(/\r?\n/);
  const [start, version = '', cipher, ...id] = header.trim().split(';');
  if (start !== HEADER) throw new Error(`it does not begin with ${HEADER}`);
  if (version !== '1.1' && version !== '1.2')
    throw new Error(`format ${version || 'without a version'} is unsupported`);
  if (cipher !== 'AES256') throw new Error('the first line must end after AES256 or after the vault id');
  const [salt, hmac, bytes] = unhex(lines.join('')).toString('latin1').split('\n');
  if (salt === undefined || hmac === undefined || bytes === undefined) throw new Error('it is incomplete');
  return { id: id.join(';').trim() || undefined, salt: unhex(salt), hmac: unhex(hmac), bytes: unhex(bytes) };
}

/** The text of an envelope, as `ansible-vault` writes it. */
export function formatEnvelope({ id, salt, hmac, bytes }: Envelope): string {
  const header = id === undefined || id === 'default' ? `${HEADER};1.1;AES256` : `${HEADER};1.2;AES256;${id}`;
  const parts = [salt, hmac, bytes].map((part) => part.toString('hex')).join('\n');
  const body = Buffer.from(parts).toString('hex');
  return `${[header, ...(body.match(new RegExp(`.{1,${WIDTH}}`, 'g')) ?? [])].join('\n')}\n`;
}

function unhex(text: string): Buffer {
  const digits = text.replaceAll(/\s/g, '');
  if (digits.length % 2 === 0 && /^[0-9a-f]*$/i.test(digits)) return Buffer.from(digits, 'hex');
  throw new Error('it is incomplete or contains characters that are not hex digits');
}
