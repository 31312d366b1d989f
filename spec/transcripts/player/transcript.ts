import { type Connect, type Connection, PlayError, type RunEvent } from '../../../lib/index.ts';
import { type Answer, Channel, type Request } from './channel.ts';
import { idle, runNextTimer } from './controller.ts';
import type { Names } from './names.ts';
import { commandOutline, decoded, inputOutline } from './outline.ts';

/** Gives the answer to a request, in its stored form. */
export type Answers = (request: Request, names: Names) => Promise<Answer>;

const MAX_TURNS = 20_000;

/** Omits durations and positions in source files from an event. The hashes in `made` cover random ids, so they are only counted. */
function stable(key: string, value: unknown): unknown {
  if (['durationMs', 'line', 'column'].includes(key) && typeof value === 'number') return undefined;
  return key === 'made' && Array.isArray(value) ? value.length : value;
}

/** The answers in the text of a transcript. */
export function answersIn(text: string): Answers {
  const lines = text.matchAll(/^< (\S+ \S+) (.*)$/gm);
  const answers = new Map(lines.map(([, key, json = '']): [unknown, Answer] => [key, JSON.parse(json)]));
  return async ({ key }) => answers.get(key) ?? {};
}

/**
 * Stands between the engine and its hosts, and writes down what passes. It gives one answer whenever the engine is idle, to the
 * oldest request. So the order depends neither on the load nor on the number of promises in the engine.
 */
export class Transcript {
  readonly lines: string[] = [];
  /** The same with the whole text of each request. */
  readonly fullLines: string[] = [];
  readonly #answers: Answers;
  readonly #names: Names;
  readonly #channels = new Map<string, Channel[]>();
  readonly #requests: Request[] = [];
  /** The lines since the last answer. Those of different hosts have no order, unless a line without a host separates them. */
  #notes: { readonly host: string; readonly text: string }[][] = [[]];

  constructor(answers: Answers, names: Names) {
    this.#answers = answers;
    this.#names = names;
  }

  readonly connect: Connect = async ({ name }): Promise<Connection> => {
    const all = this.#channels.getOrInsert(name, []);
    const own: Channel[] = [];
    const closed = new AbortController();
    this.note(`+ ${name} connect`, name);
    return {
      async run(command, options = {}) {
        closed.signal.throwIfAborted();
        options.signal?.throwIfAborted();
        const channel = new Channel(name, all.length + 1, command, options);
        for (const list of [all, own]) list.push(channel);
        return channel.exit;
      },
      close: async () => {
        if (!closed.signal.aborted) this.note(`+ ${name} close`, name);
        closed.abort(new PlayError({ kind: 'aborted', what: 'the connection is closed' }));
        for (const channel of own) channel.abort(closed.signal.reason);
      },
    };
  };

  readonly onEvent = ({ type, ...fields }: RunEvent): void => {
    const json = JSON.stringify(fields, stable);
    this.note(`  ${type} ${json}`, 'host' in fields ? fields.host : undefined);
  };

  note(text: string, host?: string): void {
    if (host === undefined) this.#notes.push([{ host: '', text }], []);
    else this.#notes.at(-1)?.push({ host, text });
  }

  /** Answers requests and advances the clock until the work has ended. */
  async follow(work: Promise<void>): Promise<void> {
    let hasEnded = false;
    const end = () => {
      hasEnded = true;
    };
    work.then(end, end);
    for (let turn = 0; turn < MAX_TURNS; turn += 1) {
      await idle();
      this.#collect();
      const request = this.#requests.shift();
      if (request) await this.#answer(request);
      else if (hasEnded) return work;
      else if (!runNextTimer()) break;
    }
    throw new Error('the run does not end');
  }

  #collect(): void {
    for (const group of this.#notes)
      for (const { text } of group.toSorted((one, other) => one.host.localeCompare(other.host, 'en')))
        this.#write(this.#names.hide(text).replaceAll(/(?<=\.ts):\d+(?::\d+)?/g, ''));
    this.#notes = [[]];
    for (const host of [...this.#channels.keys()].sort())
      for (const channel of this.#channels.get(host) ?? []) {
        const request = channel.take();
        if (request) this.#send(request);
      }
  }

  #send(request: Request): void {
    const { key, channel, end } = request;
    const command = this.#names.hide(decoded(request.command ?? ''), channel);
    const input = this.#names.hide(request.stdin.toString(), channel);
    const parts = [command && commandOutline(command), input && inputOutline(input), end];
    this.#write(`> ${key} ${parts.filter(Boolean).join(', ')}`);
    this.fullLines.push(...[command, input].filter(Boolean));
    this.#requests.push(request);
  }

  async #answer(request: Request): Promise<void> {
    const stored = await this.#answers(request, this.#names);
    if (Object.keys(stored).length > 0) this.#write(`< ${request.key} ${JSON.stringify(stored)}`);
    request.channel.answer(this.#names.restore(stored, request.channel));
  }

  #write(line: string): void {
    this.lines.push(line);
    this.fullLines.push(line);
  }
}
