import { inputError } from '../util/errors.ts';
import { perRun } from '../util/run-scope.ts';
import { askSecret } from '../util/secrets/ask-secret.ts';
import { reveal, type Secret } from '../util/secrets/secret.ts';
import { loadSecrets } from '../util/secrets/slow-secrets.ts';
import { checkOptions } from '../util/shapes/check-options.ts';
import { OPTION_SHAPES } from '../util/shapes/option-shapes.ts';
import { isExecutable, passwordFile, readPassword, runPasswordScript } from './passwords.ts';
import { type Identity, Vault } from './vault.ts';

/** Where vault passwords come from, as on the command line. */
export interface VaultOptions {
  /** `NAME@FILE`, `NAME@prompt`, `FILE` or `prompt`; an executable file is run. */
  readonly vaultIds?: readonly string[];
  readonly passwordFiles?: readonly string[];
  /** Ask for a password. */
  readonly ask?: boolean;
  /** The passwords themselves. */
  readonly passwords?: readonly (string | Secret)[];
}

/** Whether the options name a password. */
export function hasPasswords(options: VaultOptions): boolean {
  return sourcesOf(options).length > 0 || (options.passwords ?? []).length > 0;
}

/** A `--vault-id`, in its parts. */
interface Source {
  readonly id: string | undefined;
  /** `prompt`, or the path of a file. */
  readonly from: string;
  /** The option that named it, for errors. */
  readonly option: string;
}

/** A new password must be entered twice. */
export type PasswordKind = 'known' | 'new';

/**
 * The passwords for these options. Questions are asked at once, files are read when they are needed.
 * @param readsStdin without a terminal, each answer is a line of standard input
 * @throws PlayError `input` for a missing file, or if there is no terminal for a question
 */
export async function openVault(
  options: VaultOptions,
  kind: PasswordKind = 'known',
  readsStdin = false,
): Promise<Vault> {
  await loadSecrets(options.passwords ?? []);
  const identities = (options.passwords ?? []).map((password): Identity => {
    const bytes = Buffer.from(reveal(password));
    if (bytes.length === 0) throw inputError('the vault password is empty');
    return { id: 'default', from: 'given', password: () => bytes };
  });
  const sources = sourcesOf(options);
  const missing: Identity[] = [];
  for (const source of sources) {
    try {
      identities.push(
        source.from === 'prompt' ? await asked(source, kind, readsStdin) : fromFile(source, identities),
      );
    } catch (error) {
      // A project may list the vault ids of all environments, while a user has only some of the files.
      if (source.id === undefined || source.from === 'prompt' || sources.length === 1) throw error;
      const password = () => {
        throw error;
      };
      missing.push({ id: source.id, from: source.from, password });
    }
  }
  return new Vault([...identities, ...missing]);
}

/** The passwords that Ansible's variables name, or our own one for a file. `TS_PLAY_VAULT_ID` is a setting of the project. */
export function environmentOptions(env: NodeJS.ProcessEnv = process.env): VaultOptions {
  const list = env['ANSIBLE_VAULT_IDENTITY_LIST']?.split(',') ?? [];
  const file = env['TS_PLAY_VAULT_PASSWORD_FILE'] || env['ANSIBLE_VAULT_PASSWORD_FILE'];
  return {
    vaultIds: list.map((word) => word.trim()).filter(Boolean),
    passwordFiles: file ? [file] : [],
  };
}

/** Both; those of the environment come first, as in Ansible. */
export function withEnvironment(options: VaultOptions): VaultOptions {
  checkOptions(options, 'the vault', OPTION_SHAPES.VaultOptions);
  const { vaultIds = [], passwordFiles = [] } = environmentOptions();
  return {
    ...options,
    vaultIds: [...vaultIds, ...(options.vaultIds ?? [])],
    passwordFiles: [...(options.passwordFiles ?? []), ...passwordFiles],
  };
}

/** Passwords that need no question, for programs that did not choose any. */
export function vaultOfEnvironment(): Vault {
  const identities: Identity[] = [];
  for (const source of sourcesOf(environmentOptions())) {
    if (source.from !== 'prompt') identities.push(fromFile(source, identities));
  }
  return new Vault(identities);
}

function sourcesOf({ vaultIds = [], passwordFiles = [], ask = false }: VaultOptions): readonly Source[] {
  return [
    ...vaultIds.map(parseVaultId),
    ...passwordFiles.map((from) => ({
      id: undefined,
      from,
      option: variableOf(from) ?? '--vault-password-file',
    })),
    ...(ask ? [{ id: undefined, from: 'prompt', option: '--ask-vault-pass' }] : []),
  ];
}

/** The variable of the environment that names a password file, if it was not an option. */
function variableOf(file: string): string | undefined {
  return ['TS_PLAY_VAULT_PASSWORD_FILE', 'ANSIBLE_VAULT_PASSWORD_FILE'].find(
    (name) => process.env[name] === file,
  );
}

function parseVaultId(word: string): Source {
  const option = `--vault-id ${word}`;
  const at = word.indexOf('@');
  const id = word.slice(0, Math.max(at, 0));
  const from = word.slice(at + 1);
  if (id.includes(';')) {
    throw inputError(`"${id}" is not a valid vault id`, {
      where: { file: option },
      why: 'it contains ";"',
      next: 'remove the ";"',
    });
  }
  if (from === '') {
    throw inputError('--vault-id names no source for the password', {
      where: { file: option },
      next: `--vault-id ${id || 'NAME'}@prompt, or --vault-id ${id || 'NAME'}@FILE`,
    });
  }
  return { id: id || undefined, from, option };
}

async function asked({ id, option }: Source, kind: PasswordKind, readsStdin: boolean): Promise<Identity> {
  const advice = `put the password in a file that only you can read, and add ${id === undefined ? '--vault-password-file FILE' : `--vault-id ${id}@FILE`}`;
  const ask = (start: string) =>
    askSecret(`${start} password${id === undefined ? '' : ` (${id})`}: `, advice, readsStdin);
  const password = await ask(kind === 'new' ? 'New vault' : 'Vault');
  if (kind === 'new' && (await ask('Confirm new vault')).reveal() !== password.reveal()) {
    throw inputError('the two passwords differ', { where: { file: option }, next: 'try again' });
  }
  const bytes = Buffer.from(password.reveal().trim());
  return { id: id ?? 'default', from: 'entered', password: () => bytes };
}

/** @param before passwords that can decrypt this file */
function fromFile({ id, from, option }: Source, before: readonly Identity[]): Identity {
  const path = passwordFile(from, option);
  const others = new Vault([...before]);
  let known: Buffer | undefined;
  // Of each run by itself: the signal of one run must not end the script for another.
  const ofRun = perRun((): { loading?: Promise<void> | undefined } => ({}));
  const load = async () => {
    try {
      known = readPassword(path, id, others, await runPasswordScript(path, id));
    } finally {
      ofRun().loading = undefined;
    }
  };
  return {
    id: id ?? 'default',
    from,
    password: () => {
      known ??= readPassword(path, id, others);
      return known;
    },
    isSlow: () => known === undefined && isExecutable(path),
    load() {
      const state = ofRun();
      state.loading ??= load();
      return state.loading;
    },
  };
}
