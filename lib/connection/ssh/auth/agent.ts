import ssh2, {
  type BaseAgent,
  type IdentityCallback,
  type ParsedKey,
  type SignCallback,
  type SigningRequestOptions,
} from 'ssh2';
import { orUndefined } from '../../../util/or-undefined.ts';
import { certifiedKey, RSA_HASH } from '../ssh2-internals/user-certificate.ts';
import type { SshTarget } from '../target.ts';
import { type Identity, listIdentities } from './agent-list.ts';
import { parseCertificate } from './certificate.ts';
import type { KeyFile } from './keys.ts';

/** One key of an agent, wrapped in an agent that lists only this key, so that keys can be offered one by one. */
export interface AgentKey {
  /** The plain key, also if the agent has a certificate. */
  readonly publicKey: Buffer;
  /** Whether the agent has the key with a certificate. */
  readonly isCertificate: boolean;
  readonly comment: string;
  readonly agent: BaseAgent;
  /** An agent that offers the key with a certificate from a file. */
  withCertificate(certificate: Buffer): BaseAgent;
  /** Why the agent refused to sign with it; `undefined` if it has not refused. */
  refused(): string | undefined;
}

/** The keys of an agent. */
export interface HeldKeys {
  /** Certificates first. */
  readonly keys: readonly AgentKey[];
  /** The public keys that only OpenSSH's client can use, such as security keys. */
  readonly unsupported: readonly Buffer[];
}

/** The keys of the agent at this socket. Rejects when no agent answers. */
export async function agentKeys(socket: string): Promise<HeldKeys> {
  const agent = ssh2.createAgent(socket);
  const keys: AgentKey[] = [];
  const unsupported: Buffer[] = [];
  for (const identity of await listIdentities(socket)) {
    const key = agentKey(agent, identity);
    if (key === undefined) unsupported.push(identity.blob);
    else if (key.isCertificate) keys.unshift(key);
    else keys.push(key);
  }
  return { keys, unsupported };
}

/** Undefined for a type of key that ssh2 does not support. */
function agentKey(agent: BaseAgent, { blob, comment }: Identity): AgentKey | undefined {
  const plain = orUndefined(() => parseCertificate(blob)?.key ?? blob);
  const key = plain && ssh2.utils.parseKey(plain);
  if (!key || key instanceof Error) return undefined;
  const isCertificate = plain !== blob;
  const single = isCertificate
    ? // The agent finds the key by its certificate.
      new SingleKeyAgent(agent, withPublicPart(key, blob), certifiedKey(key, blob))
    : new SingleKeyAgent(agent, key);
  return {
    publicKey: plain,
    isCertificate,
    comment,
    agent: single,
    withCertificate: (certificate) => new SingleKeyAgent(agent, key, certifiedKey(key, certificate)),
    refused: () => single.refusal,
  };
}

function withPublicPart(key: ParsedKey, blob: Buffer): ParsedKey {
  return Object.create(key, { getPublicSSH: { value: () => blob } }) as ParsedKey;
}

class SingleKeyAgent extends ssh2.BaseAgent {
  readonly #agent: BaseAgent;
  readonly #key: ParsedKey;
  readonly #offered: ParsedKey;
  refusal: string | undefined;

  /** @param offered the key that the host sees, if it differs from the one that the agent signs with */
  constructor(agent: BaseAgent, key: ParsedKey, offered = key) {
    super();
    this.#agent = agent;
    this.#key = key;
    this.#offered = offered;
  }

  override getIdentities(done: IdentityCallback): void {
    done(undefined, [this.#offered]);
  }

  override sign(
    _key: ParsedKey | Buffer | string,
    data: Buffer,
    options: SigningRequestOptions | SignCallback,
    done?: SignCallback,
  ): void {
    const finish = typeof options === 'function' ? options : done;
    const given = typeof options === 'function' ? {} : options;
    const signing: SigningRequestOptions = this.#offered === this.#key ? given : { hash: RSA_HASH };
    this.#agent.sign(this.#key, data, signing, (error, signature) => {
      this.refusal = error?.message;
      finish?.(error, signature);
    });
  }
}

/** Whether the ssh-agent probably has the key of a target: one of its key files, or any usable key if it has no own ones. */
export async function agentHas(
  { agent, hasOwnKeys }: SshTarget,
  files: readonly KeyFile[],
): Promise<boolean> {
  const held = agent === undefined ? undefined : await agentKeys(agent).catch(() => undefined);
  if (held === undefined) return false;
  if (!hasOwnKeys && held.keys.length > 0) return true;
  const all = [...held.keys.map((key) => key.publicKey), ...held.unsupported];
  return files.some(({ publicKey }) => all.some((key) => publicKey?.equals(key)));
}
