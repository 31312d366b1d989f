import { StringDecoder } from 'node:string_decoder';
import type { Reply } from '../../util/shell/reply.ts';

/** The id of one script within a payload. */
export type FrameId = string;

/** Called with each line of output of a script. */
export type OnLine = (id: FrameId, stream: 'stdout' | 'stderr', line: string) => void;

const refusals = new WeakSet<Reply>();

/** Whether a reply is not that of its script, but of the program that has refused to start it as another user. */
export function isRefusal(reply: Reply): boolean {
  return refusals.has(reply);
}

/** Splits a payload's stdout and stderr at its marker lines into the output of each script. */
export class FrameReader {
  readonly #mark: string;
  readonly #onLine: OnLine;
  readonly #onBegin: (id: FrameId) => void;
  readonly #endOnly: ReadonlySet<FrameId>;
  readonly #streams: Record<'stdout' | 'stderr', StreamReader>;
  readonly #codes = new Map<FrameId, number>();
  /** Scripts of another user whose stdout has begun but not ended: sudo with `log_output` can drop its end. */
  readonly #unfinished = new Set<FrameId>();
  /** Scripts of another user that sudo or the like has not started. */
  readonly #refused = new Set<FrameId>();
  /** The script that has begun but not ended. */
  running: FrameId | undefined;
  /** The exit code of the payload; 124 or 137 when its time limit ended it. */
  exit: number | undefined;
  /** The process group of the payload, to end it from outside. */
  group: number | undefined;
  /** Identifies the host's boot, in the first payload of a shell; see {@link defineBoot}. */
  boot: string | undefined;
  /** The host's stamps before the payload, if it has read them. */
  stamps: readonly string[] | undefined;
  /** The arguments of each `mark notice`. */
  readonly notices = new Set<string>();
  /** What the host lacks, if it has refused the payload for that reason. */
  lacks: readonly string[] | undefined;
  /** Approximate bytes of memory that the kept output takes. */
  kept = 0;

  /**
   * @param mark a random word that no script prints
   * @param onLine called with every complete line as it arrives
   * @param endOnly scripts whose output is cut at the start: a build prints a lot. The output of all others is kept in full.
   * @param onBegin called when a script has begun on both streams
   */
  constructor(
    mark: string,
    onLine: OnLine,
    endOnly: readonly FrameId[] = [],
    onBegin: (id: FrameId) => void = () => {},
  ) {
    this.#onBegin = onBegin;
    this.#mark = mark;
    this.#onLine = onLine;
    this.#endOnly = new Set(endOnly);
    this.#streams = { stdout: newStream(), stderr: newStream() };
  }

  push(stream: 'stdout' | 'stderr', chunk: Buffer): void {
    const reader = this.#streams[stream];
    const [first = '', ...others] = reader.decoder.write(chunk).split('\n');
    // Search only the new chunk: a line of many megabytes arrives in many chunks.
    reader.rest += first;
    for (const next of others) {
      this.#line(stream, reader, reader.rest);
      reader.rest = next;
    }
    if (!this.#endOnly.has(reader.id)) this.kept += chunk.length + LINE_COST * others.length;
    else if (reader.rest.length > MAX_LINE) reader.rest = reader.rest.slice(-MAX_LINE);
  }

  /** True once the payload has ended on both streams. */
  get over(): boolean {
    return this.#streams.stdout.over && this.#streams.stderr.over;
  }

  /** The reply of a script that has ended. */
  reply(id: FrameId): Reply | undefined {
    const code = this.#codes.get(id);
    if (code === undefined) return undefined;
    if (code === 0 && this.#unfinished.has(id) && !this.#endOnly.has(id))
      return {
        code: 1,
        stdout: '',
        stderr: 'sudo has dropped the end of the output: use become for the play',
      };
    const text = (stream: StreamReader) => (stream.texts.get(id) ?? []).join('\n');
    const reply = { code, stdout: text(this.#streams.stdout), stderr: text(this.#streams.stderr) };
    if (this.#refused.has(id)) refusals.add(reply);
    return reply;
  }

  /** Output outside of all scripts: messages of the host when the payload could not start. */
  get outside(): string {
    const { stdout, stderr } = this.#streams;
    return [...(stderr.texts.get('') ?? []), stderr.rest, ...(stdout.texts.get('') ?? []), stdout.rest]
      .filter((line) => line.trim() !== '')
      .join('\n');
  }

  #line(stream: 'stdout' | 'stderr', reader: StreamReader, line: string): void {
    if (line.startsWith(`${this.#mark} `)) {
      this.#marker(stream, reader, line.slice(this.#mark.length + 1).split(' '));
      return;
    }
    const held = reader.texts.getOrInsert(reader.id, []);
    held.push(line);
    if (held.length > 2 * KEPT_LINES && this.#endOnly.has(reader.id)) held.splice(0, KEPT_LINES);
    if (reader.isSwitching) return;
    if (line === '') {
      reader.blank += 1;
      return;
    }
    this.#passBlank(stream, reader, reader.blank);
    this.#onLine(reader.id, stream, line);
  }

  /** Passes on empty lines. They are held back until the next line, because the last one may belong to a marker. */
  #passBlank(stream: 'stdout' | 'stderr', reader: StreamReader, count: number): void {
    for (let i = 0; i < count; i += 1) this.#onLine(reader.id, stream, '');
    reader.blank = 0;
  }

  #marker(stream: 'stdout' | 'stderr', reader: StreamReader, [verb, ...words]: string[]): void {
    const [id = '', code] = words;
    // A newline precedes every marker; after output that ended with a newline, it makes an empty line.
    const held = reader.texts.get(reader.id);
    if (held?.at(-1) === '') held.pop();
    this.#passBlank(stream, reader, reader.blank - 1);
    if (verb === 'begin') {
      reader.id = id;
      reader.texts.set(id, []);
      if (stream === 'stdout') {
        this.running = id;
        this.#unfinished.delete(id);
      }
      if (this.#streams.stdout.texts.has(id) && this.#streams.stderr.texts.has(id)) this.#onBegin(id);
    } else if (verb === 'switch') reader.isSwitching = true;
    else if (verb === 'inside') {
      reader.isSwitching = false;
      reader.texts.set(reader.id, []);
      if (stream === 'stdout') this.#unfinished.add(reader.id);
    } else if (verb === 'outside') {
      if (stream === 'stdout') this.#unfinished.delete(reader.id);
      reader.id = '';
    } else if (verb === 'leave') this.#leave(stream, reader, Number(id), words.slice(1));
    else if (verb === 'lacks') this.lacks = id.split(',');
    else if (verb === 'stamps') this.stamps = words;
    else if (verb === 'notice') this.notices.add(words.join(' '));
    else if (verb === 'end') {
      if (reader.isSwitching && stream === 'stdout' && code !== '0') this.#refused.add(id);
      reader.isSwitching = false;
      reader.id = '';
      if (stream === 'stdout') {
        this.#codes.set(id, Number(code));
        this.running = undefined;
      }
    } else if (verb === 'group') {
      this.group = Number(id);
      this.boot = code || undefined;
    } else if (verb === 'over') {
      reader.over = true;
      if (stream === 'stdout') this.exit = Number(id);
    }
  }

  /** Ends a switch of user that these scripts share. A refusal is the reply of each. */
  #leave(stream: 'stdout' | 'stderr', reader: StreamReader, code: number, ids: readonly FrameId[]): void {
    const refused = reader.isSwitching && code !== 0 ? ids : [];
    for (const id of refused) reader.texts.set(id, reader.texts.get(reader.id) ?? []);
    reader.isSwitching = false;
    reader.id = '';
    if (stream === 'stderr' || this.running === undefined) return;
    for (const id of refused) this.#refused.add(id);
    for (const id of [this.running, ...refused]) this.#codes.set(id, code);
    this.#unfinished.add(this.running);
    this.running = undefined;
  }
}

/** How many lines are kept at least of a script in `endOnly`. */
const KEPT_LINES = 1000;
/** Approximate bytes of memory that a line takes in addition to its text. */
const LINE_COST = 32;
/** The most characters of an unfinished line that are kept of a script in `endOnly`. */
const MAX_LINE = 1024 * 1024;

interface StreamReader {
  readonly decoder: StringDecoder;
  readonly texts: Map<FrameId, string[]>;
  rest: string;
  id: FrameId;
  /** The number of empty lines since the last other line. */
  blank: number;
  /** While sudo or the like starts another user's shell. What it prints is the reply only if it fails. */
  isSwitching: boolean;
  over: boolean;
}

function newStream(): StreamReader {
  return {
    decoder: new StringDecoder('utf8'),
    texts: new Map(),
    rest: '',
    id: '',
    blank: 0,
    isSwitching: false,
    over: false,
  };
}
