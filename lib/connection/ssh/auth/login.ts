import type { AnyAuthMethod, AuthenticationType, KeyboardInteractiveAuthMethod } from 'ssh2';
import type { Secret } from '../../../util/secrets/secret.ts';
import type { Unsupported } from '../../openssh/needed.ts';
import { shortKeyError } from '../algorithms.ts';
import { fingerprint, keyType } from '../host-keys/known-hosts.ts';
import { certifiedKey } from '../ssh2-internals/user-certificate.ts';
import type { SshTarget } from '../target.ts';
import { type AgentKey, agentKeys, type HeldKeys } from './agent.ts';
import { type CertificateFile, readCertificates } from './certificate-files.ts';
import { type KeyFile, readKeyFile } from './keys.ts';

/** One credential. */
interface Offer {
  /** Its name in errors. */
  readonly label: string;
  /** Its authentication method, as in the list that hosts send. */
  readonly kind: AuthenticationType;
  /** Called for every attempt. */
  readonly method: () => AnyAuthMethod;
  /** Why it can't be used any more, if so. */
  readonly unusable?: () => string | undefined;
  /** Whether the same key is offered in another way already; a second time would count towards the host's MaxAuthTries. */
  readonly isRedundant?: () => boolean;
}

/** ssh2 calls it for the next method; `left` are the methods that the host still accepts (null before the first try). */
export type NextMethod = (left: AuthenticationType[] | null) => AnyAuthMethod | false;

/** All credentials for one host. */
export type Login = Awaited<ReturnType<typeof prepareLogin>>;

/** Reads the keys, from files and from the agent. Problems with them are kept for `report`. */
export async function prepareLogin(target: SshTarget) {
  const problems: string[] = [];
  const { privateKeyFiles, certificateFiles = [], passphrase, passphrases } = target;
  const [files, certificates, ofAgent] = await Promise.all([
    Promise.all(privateKeyFiles.map((file) => readKeyFile(file, passphrases?.get(file) ?? passphrase))),
    readCertificates(certificateFiles, privateKeyFiles),
    target.agent ? askAgent(target.agent, problems) : { keys: [], unsupported: [] },
  ]);
  const held = ofAgent.keys;
  const [tooShort] = [...files, ...held].flatMap(({ publicKey }) => shortKeyError(target, publicKey) ?? []);
  if (tooShort) throw tooShort;
  const all = [
    ...certificateOffers(target, certificates, held, files, problems),
    ...agentOffers(target, held, files),
    ...fileOffers(target, held, files, problems),
    ...passwordOffers(target.user, target.password),
  ];
  const offers =
    target.authentications?.flatMap((method) => all.filter(({ kind }) => kind === method)) ?? all;
  const tried = new Set<string>();
  let accepted: readonly string[] = [];
  let withheld: string | undefined;
  return {
    /** Whether there are no credentials. */
    empty: offers.length === 0,
    /** Whether keys are offered with certificates. */
    hasCertificates:
      certificates.some(({ problem }) => problem === undefined) || held.some((key) => key.isCertificate),
    /** Starts a new connection attempt; the result is ssh2's `authHandler`. */
    methods(mayOfferPassword: () => boolean): NextMethod {
      const queue = offers.filter(({ unusable, isRedundant }) => !unusable?.() && !isRedundant?.());
      tried.clear();
      return (left) => {
        if (left) accepted = left;
        for (let offer = queue.shift(); offer; offer = queue.shift()) {
          if (left && !left.includes(offer.kind)) continue;
          if (offer.kind !== 'publickey' && !mayOfferPassword()) {
            withheld = `${offer.label} is not sent, because the host key differs from the known one`;
            continue;
          }
          tried.add(offer.label);
          return offer.method();
        }
        return false;
      };
    },
    /** What was tried and what could not be used, as lines of text. */
    report: () => [
      ...[...tried].map((label) => `tried ${label}`),
      ...offers.flatMap(({ label, unusable }) =>
        unusable?.() ? [`could not use ${label}: ${unusable()}`] : [],
      ),
      ...(withheld ? [withheld] : []),
      ...problems,
    ],
    /** The authentication methods that the host accepts; empty until it has sent them. */
    accepted: () => accepted,
    /** Whether the last attempt sent the password. */
    hasSentPassword: () => offers.some(({ kind, label }) => kind !== 'publickey' && tried.has(label)),
    /** An encrypted key without a passphrase, if there is one. */
    lockedKey: () => files.find((file) => file.isLocked)?.file,
    /** Which of the keys only OpenSSH's client can use. */
    unsupported: unsupportedAmong(target, files, ofAgent, offers),
  };
}

/** Such keys are decisive if the first named key is one of them, or if there is no other key. */
function unsupportedAmong(
  { authentications, hasOwnKeys, keyProvider }: SshTarget,
  files: readonly KeyFile[],
  agent: HeldKeys,
  offers: readonly Offer[],
): Unsupported {
  if (authentications?.includes('publickey') === false) return 'none';
  const isUsable = ({ key, publicKey }: KeyFile) =>
    key !== undefined || agent.keys.some((held) => publicKey?.equals(held.publicKey));
  const usability = files.filter((file) => isUsable(file) || file.isForOpenSsh).map(isUsable);
  const hasProvider = keyProvider !== undefined && keyProvider !== 'none';
  if (!usability.includes(false) && agent.unsupported.length === 0 && !hasProvider) return 'none';
  const hasOther = offers.some(({ kind }) => kind === 'publickey');
  return hasOther && !(hasOwnKeys && usability[0] === false) ? 'some' : 'decisive';
}

async function askAgent(socket: string, problems: string[]): Promise<HeldKeys> {
  try {
    const held = await agentKeys(socket);
    if (held.unsupported.length > 0)
      problems.push(
        `the ssh-agent has keys that only OpenSSH's client can use: ${[...new Set(held.unsupported.map(keyType))].join(', ')}`,
      );
    else if (held.keys.length === 0) problems.push(`the ssh-agent at ${socket} has no keys`);
    return held;
  } catch (error) {
    problems.push(`the ssh-agent at ${socket} does not answer: ${(error as Error).message}`);
    return { keys: [], unsupported: [] };
  }
}

/** Certificates come first, as in OpenSSH. Their keys are in a file or in the agent. */
function certificateOffers(
  { user: username }: SshTarget,
  certificates: readonly CertificateFile[],
  held: readonly AgentKey[],
  files: readonly KeyFile[],
  problems: string[],
): Offer[] {
  return certificates.flatMap((found): Offer[] => {
    if (found.problem !== undefined) {
      problems.push(`${found.file} ${found.problem}`);
      return [];
    }
    const { blob, certificate, file } = found;
    const key = files.find(({ publicKey }) => publicKey?.equals(certificate.key))?.key;
    const agent = held
      .find((each) => !each.isCertificate && each.publicKey.equals(certificate.key))
      ?.withCertificate(blob);
    const offer = { label: `the certificate ${file}`, kind: 'publickey' } as const;
    if (key)
      return [{ ...offer, method: () => ({ type: 'publickey', username, key: certifiedKey(key, blob) }) }];
    if (agent) return [{ ...offer, method: () => ({ type: 'agent', username, agent }) }];
    problems.push(`${file} has no private key among the key files or in the ssh-agent`);
    return [];
  });
}

/** Like OpenSSH, offers the agent's keys that are also among the files before the others, to save attempts. */
function agentOffers(target: SshTarget, held: readonly AgentKey[], files: readonly KeyFile[]): Offer[] {
  const named = held.filter((key) => files.some((file) => file.publicKey?.equals(key.publicKey)));
  const others = target.identitiesOnly ? [] : held.filter((key) => !named.includes(key));
  return [...named, ...others].map((key) => ({
    label: `agent ${key.isCertificate ? 'certificate of ' : ''}key ${fingerprint(key.publicKey)}${key.comment ? ` (${key.comment})` : ''}`,
    kind: 'publickey',
    method: () => ({ type: 'agent', username: target.user, agent: key.agent }),
    unusable: key.refused,
  }));
}

function fileOffers(
  target: SshTarget,
  held: readonly AgentKey[],
  files: readonly KeyFile[],
  problems: string[],
): Offer[] {
  return files.flatMap((found): Offer[] => {
    const inAgent = held.find((each) => !each.isCertificate && found.publicKey?.equals(each.publicKey));
    const { key } = found;
    if (!key) {
      if (!inAgent) problems.push(`${found.file} ${found.problem}`);
      return [];
    }
    return [
      {
        label: `${found.file} ${fingerprint(key.getPublicSSH())}`,
        kind: 'publickey',
        method: () => ({ type: 'publickey', username: target.user, key }),
        isRedundant: () => inAgent !== undefined && inAgent.refused() === undefined,
      },
    ];
  });
}

function passwordOffers(username: string, password: Secret | undefined): Offer[] {
  if (!password) return [];
  return [
    {
      label: 'the password',
      kind: 'password',
      method: () => ({ type: 'password', username, password: password.reveal() }),
    },
    {
      label: 'the password, by keyboard-interactive',
      kind: 'keyboard-interactive',
      method() {
        let asked = false;
        const prompt: KeyboardInteractiveAuthMethod['prompt'] = (_name, _text, _lang, prompts, finish) => {
          // Only the first hidden prompts ask for the password; a later one asks for something else.
          finish(prompts.map(({ echo }) => (echo || asked ? '' : password.reveal())));
          asked = true;
        };
        return { type: 'keyboard-interactive', username, prompt };
      },
    },
  ];
}
