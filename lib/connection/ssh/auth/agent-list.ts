import { connect } from 'node:net';
import { perRun } from '../../../util/run-scope.ts';
import { Reader } from './wire.ts';

/** Milliseconds that an agent may take to list its keys. */
const TIMEOUT_MS = 5000;
/** The message that asks for the keys, with its length, and the type of the answer. */
const REQUEST = Buffer.from([0, 0, 0, 1, 11]);
const ANSWER = 12;

/** A key of an agent: its public part in SSH's wire format, perhaps a certificate, and its comment. */
export interface Identity {
  readonly blob: Buffer;
  readonly comment: string;
}

/** The keys of the agent at this socket, of all types: ssh2 lists only those that it can use. Rejects without an answer. */
export function listIdentities(path: string): Promise<readonly Identity[]> {
  return new Promise((resolve, reject) => {
    let received = Buffer.alloc(0);
    const socket = connect({ path, timeout: TIMEOUT_MS });
    socket.on('error', reject);
    socket.on('timeout', () => socket.destroy(new Error(`no answer within ${TIMEOUT_MS / 1000} s`)));
    socket.on('close', () => reject(new Error('it closed the connection')));
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      if (received.length < 4 || received.length < 4 + received.readUInt32BE(0)) return;
      resolve(Promise.try(identitiesIn, received.subarray(4)));
      socket.destroy();
    });
    socket.write(REQUEST);
  });
}

/** {@link listIdentities}, but empty without an agent or an answer. */
export async function keysOf(agent: string | undefined): Promise<readonly Identity[]> {
  return agent ? listIdentities(agent).catch(() => []) : [];
}

const ofRun = perRun(() => ({
  at: Date.now(),
  agents: new Map<string | undefined, ReturnType<typeof keysOf>>(),
}));

/** The time of the run's first login, and the keys that the agent had then. Call it before each login. */
export async function firstLogin(agent: string | undefined) {
  return { at: ofRun().at, keys: await ofRun().agents.getOrInsertComputed(agent, () => keysOf(agent)) };
}

function identitiesIn(answer: Buffer): readonly Identity[] {
  if (answer.readUInt8(0) !== ANSWER) throw new Error('it refused to list its keys');
  const reader = new Reader(answer, 1);
  return Array.from({ length: reader.uint32() }, () => ({
    blob: reader.string(),
    comment: reader.string().toString(),
  }));
}
