// With a password, the program starts a shell that first prints a random mark and ignores its stdin up to that mark. So the
// engine need not know the prompts of sudo or su, and a password is never run as a command. It is written once: a wrong one is
// one failed login.
import { PassThrough } from 'node:stream';
import { onAbort } from '../../util/abort.ts';
import { PlayError } from '../../util/errors.ts';
import type { CommandOptions, Connection, Exit } from '../connection.ts';
import { type Framing, runFramed } from '../shell/channel.ts';
import { becomeError, isWrongPassword, wantsPassword } from './become-error.ts';
import type { BecomeUser } from './become-user.ts';

/** How long sudo, su or doas may take until the shell runs. PAM delays the answer to a wrong password by some seconds. */
const LIMIT_MS = 30_000;
/** After how many silent milliseconds an unknown prompt counts as a question, such as `First Factor: ` of a PAM module. */
const PROMPT_MS = 1000;
/** The most characters of messages that are kept. */
const MAX_TEXT = 10_000;

/** The password that each host has refused. It is not sent again, because a few failed logins can lock the account. */
const refused = new WeakMap<Connection, { readonly become: BecomeUser; readonly error: PlayError }>();

/** Starts a program that may ask for a password, and gives it the password once, when it asks. */
export class Handshake {
  readonly #connection: Connection;
  readonly #become: BecomeUser;
  readonly #mark: string;
  readonly #stop = new AbortController();
  readonly #input = new PassThrough();
  /** Everything that the program has printed, on both streams. */
  #text = '';
  /** Its unfinished last line, unless that was answered. */
  #prompt = '';
  #silence: NodeJS.Timeout | undefined;
  #isAnswered = false;
  #isReady = false;

  /** @param mark the line that the other user's shell expects on its stdin */
  constructor(connection: Connection, become: BecomeUser, mark: string) {
    this.#connection = connection;
    this.#become = become;
    this.#mark = mark;
  }

  async run(framing: Framing, { stdin = [], onOpen, ...options }: CommandOptions): Promise<Exit> {
    const known = refused.get(this.#connection);
    if (known && isSameLogin(known.become, this.#become)) throw known.error;
    const release = onAbort([options.signal], (reason) => this.#stop.abort(reason));
    let timer: NodeJS.Timeout | undefined;
    const started = () => {
      timer = setTimeout(() => this.#refuse(true), LIMIT_MS);
    };
    // The program has a frame of its own, so that nothing that the login prints is taken for its question.
    const run: Connection['run'] = (program, given = {}) =>
      runFramed(
        this.#connection,
        { line: (prefix) => `exec ${prefix}${program}`, hasEnd: false, onBegin: started },
        given,
      );
    const ready = () => {
      this.#isReady = true;
      this.#input.end(`${this.#mark}\n`);
      onOpen?.();
    };
    try {
      return await runFramed(
        { run },
        {
          ...framing,
          onBegin: ready,
          onNoise: (text) => this.#read(text),
          refusal: (noise, code) => becomeError(this.#become, noise, code),
        },
        { ...options, stdin: [this.#input, ...stdin], signal: this.#stop.signal },
      );
    } catch (error) {
      if (isWrongPassword(error)) refused.set(this.#connection, { become: this.#become, error });
      throw error;
    } finally {
      clearTimeout(timer);
      clearTimeout(this.#silence);
      release();
      this.#input.destroy();
    }
  }

  #read(text: string): void {
    clearTimeout(this.#silence);
    this.#text = (this.#text + text).slice(-MAX_TEXT);
    this.#prompt = ((this.#prompt + text).split('\n').at(-1) ?? '').slice(-MAX_TEXT);
    // When doas has refused, its terminal still waits for a line.
    if (/(?:^|: )doas: .*\n/m.test(this.#text)) this.#refuse(false);
    else if (wantsPassword(this.#prompt)) this.#answer();
    else if (/[:?>] *$/.test(this.#prompt)) this.#silence = setTimeout(() => this.#answer(), PROMPT_MS);
  }

  /** Answers the first question, and stops the program when it would wait for another answer. */
  #answer(): void {
    if (this.#isReady) return;
    const { password } = this.#become;
    if (this.#isAnswered || password === undefined) this.#refuse(false);
    else this.#input.write(`${password.reveal()}\n`);
    this.#isAnswered = true;
    this.#prompt = '';
  }

  #refuse(isLate: boolean): void {
    if (this.#isReady) return;
    const error = becomeError(this.#become, this.#text, null);
    const what = `${this.#become.method ?? 'sudo'} started no shell within ${LIMIT_MS / 1000} s`;
    this.#stop.abort(isLate ? new PlayError({ ...error.toTrouble(), what }) : error);
  }
}

function isSameLogin(one: BecomeUser, other: BecomeUser): boolean {
  return (
    one.user === other.user &&
    one.method === other.method &&
    one.password?.reveal() === other.password?.reveal()
  );
}
