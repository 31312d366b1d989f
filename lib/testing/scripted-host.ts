import { Readable } from 'node:stream';
import type { CommandOptions, Connection, Exit } from '../connection/connection.ts';
import { unmarked } from '../connection/shell/channel-marks.ts';
import { unreachableError } from '../util/errors.ts';
import type { WithUndefined } from '../util/with-undefined.ts';
import { readPayload, type SentBatch, type SentPart } from './sent-payload.ts';

/** The answer of a {@link ScriptedHost} to one script: stdout, a whole reply, or a fault. */
export type ScriptAnswer =
  | string
  | { readonly code: number; readonly stdout?: string; readonly stderr?: string }
  /** The payload exceeds its time limit here. */
  | 'HANG'
  /** The payload's shell is killed here. */
  | 'DIE'
  /** The connection breaks here. */
  | 'LOSE'
  /** The host stops answering until the channel is closed. */
  | 'STALL';

/**
 * Defines mock script results for a {@link ScriptedHost}. The first rule that matches the script is used. Without a
 * rule, a fact's script fails with exit code 127 and the script on stderr, and an apply succeeds.
 *
 * @example new ScriptedHost(recorded([[/^hostname/, 'web1'], ['systemctl', { code: 3 }]]))
 */
export function recorded(
  rules: readonly (readonly [RegExp | string, WithUndefined<ScriptAnswer>])[],
): (part: SentPart) => ScriptAnswer {
  return ({ id, code }) => {
    const rule = rules.find(([pattern]) =>
      typeof pattern === 'string' ? code.includes(pattern) : pattern.test(code),
    );
    if (rule !== undefined) return rule[1] as ScriptAnswer;
    return /^\d+$/.test(id) ? { code: 127, stderr: `no recorded answer for: ${code}` } : '';
  };
}

/** What describes the run in the command line of its shell. */
const DESCRIPTION = / -s '.*'$/;

/**
 * A mock host, for which your function supplies each script's result. It reads the engine's payloads like a real shell,
 * so `run` accepts it as a connection. It executes nothing.
 */
export class ScriptedHost implements Connection {
  /** Every received payload, in order. */
  readonly batches: SentBatch[] = [];
  /** Every command line, such as the one that opens the shell, without the description of the run. */
  readonly commands: string[] = [];
  /** Whether the engine has closed the connection. */
  closed = false;
  readonly #answer: (part: SentPart, payload: SentBatch) => ScriptAnswer | Promise<ScriptAnswer>;

  constructor(answer: (part: SentPart, payload: SentBatch) => ScriptAnswer | Promise<ScriptAnswer>) {
    this.#answer = answer;
  }

  /** Ids and scripts of one payload, for example `0:probe a`. */
  sent(payload: number): readonly string[] {
    return this.batches[payload]?.parts.map(({ id, code }) => `${id}:${code}`) ?? [];
  }

  /** The scripts that were sent as applies. */
  get applied(): readonly string[] {
    const parts = this.batches.flatMap((payload) => payload.parts);
    return parts.filter(({ id }) => id === 'apply').map(({ code }) => code.replace(/^set -eu\n/, ''));
  }

  async run(command: string, options: CommandOptions = {}): Promise<Exit> {
    const { command: plain, marks } = unmarked(command);
    this.commands.push(plain.replace(DESCRIPTION, ''));
    options.onOpen?.();
    if (marks !== '') for (const print of [options.onStdout, options.onStderr]) print?.(Buffer.from(marks));
    const [stdin] = options.stdin ?? [];
    // Only the open shell reads payloads.
    if (!(stdin instanceof Readable) || plain.includes('/bin/sh -c ')) return { code: 0, signal: undefined };
    return new Promise<Exit>((resolve, reject) => {
      options.signal?.addEventListener('abort', () => reject(options.signal?.reason), { once: true });
      stdin.on('end', () => resolve({ code: 0, signal: undefined }));
      stdin.on('data', (chunk: Buffer) => {
        const line = chunk.toString();
        // The last line of a session removes its files.
        if (line.startsWith('for log in ')) return;
        const payload = readPayload(line);
        this.batches.push(payload);
        this.#play(payload, options).catch(reject);
      });
    });
  }

  async close(): Promise<void> {
    this.closed = true;
  }

  async #play(payload: SentBatch, { onStdout, onStderr }: CommandOptions): Promise<void> {
    const mark = (words: string) => {
      onStdout?.(Buffer.from(`\n${payload.mark} ${words}\n`));
      onStderr?.(Buffer.from(`\n${payload.mark} ${words}\n`));
    };
    mark('group 4711');
    let exit = 0;
    for (const part of payload.parts) {
      mark(`begin ${part.id}`);
      const answer = await this.#answer(part, payload);
      if (answer === 'LOSE') throw unreachableError('connection lost');
      if (answer === 'STALL') return;
      if (answer === 'HANG' || answer === 'DIE') {
        exit = answer === 'HANG' ? 124 : 143;
        break;
      }
      const {
        code,
        stdout = '',
        stderr = '',
      } = typeof answer === 'string' ? { code: 0, stdout: answer } : answer;
      onStdout?.(Buffer.from(stdout));
      onStderr?.(Buffer.from(stderr));
      mark(`end ${part.id} ${code}`);
      if (code !== 0 && ['before', 'apply'].includes(part.id)) break;
    }
    mark(`over ${exit}`);
  }
}
