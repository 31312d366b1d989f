// The process of a run: it does what its worker sends.

import { rmSync } from 'node:fs';
import { stopOf } from '../../../../run/stop.ts';
import { orAborted } from '../../../../util/abort.ts';
import { Cause } from '../../../../util/cause.ts';
import { inputError, type PlayError } from '../../../../util/errors.ts';
import { interruptible } from '../../../../util/interrupt.ts';
import { useVaultPasswords } from '../../../../vault/current.ts';
import { OtherCode, programPrint } from '../../fingerprint.ts';
import { serveRelay } from '../../relay/serve.ts';
import { Attempt, handedOver } from '../attempt.ts';
import { ZoneClaims } from '../claims.ts';
import { endingOf } from '../failure.ts';
import { KeptFiles } from '../kept/files.ts';
import { redirectReads } from '../kept/redirect.ts';
import { plan } from '../plan.ts';
import { OwnRun } from '../project.ts';
import { reported } from '../reported-part.ts';
import { relayConnect } from '../routes.ts';
import { wholeRun } from '../whole-run.ts';
import type { Ending, Services, Setup, ToProcess, ToWorker, Work } from './messages.ts';

/**
 * Serves the worker until it ends the run.
 * @param guard takes the function to call with an error that nothing has caught
 */
export function serveRun(guard: (stop: (error: PlayError) => void) => void): Promise<void> {
  return new Promise((resolve) => {
    process.once('message', (first: ToProcess) => {
      if (first.type !== 'setup') return;
      const served = new ServedRun(first.setup);
      guard((error) => served.stop(error));
      process.on('message', (message: ToProcess) =>
        message.type === 'end' ? resolve() : served.take(message),
      );
    });
    // A service manager may send them to all processes of the worker, which decides.
    for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => {});
  });
}

class ServedRun {
  readonly #setup: Setup;
  readonly #run: OwnRun;
  readonly #attempts = new Map<number, Attempt>();
  readonly #questions = new Map<number, (value: unknown) => void>();
  #last = 0;
  #stopped: PlayError | undefined;
  #passwords: Promise<void> | undefined;

  constructor(setup: Setup) {
    const files = new KeptFiles(setup.folder);
    this.#setup = setup;
    this.#run = new OwnRun(setup, files);
    redirectReads(files);
    // Like the worker that was killed, it leaves its scripts to the next attempt.
    process.once('disconnect', () => {
      rmSync(setup.folder, { recursive: true, force: true });
      process.kill(process.pid, 'SIGKILL');
    });
  }

  take(message: ToProcess): void {
    if (message.type === 'stop') this.#attempts.get(message.id)?.stop(message.how);
    else if (message.type === 'answer') {
      this.#questions.get(message.question)?.(message.value);
      this.#questions.delete(message.question);
      this.#hold();
    } else if (message.type === 'work') {
      const { id, work, info } = message;
      const attempt = new Attempt(info, this.#services(id));
      this.#attempts.set(id, attempt);
      this.#hold();
      void this.#ending(work, attempt).then((ending) => {
        this.#attempts.delete(id);
        this.#send({ type: 'ending', id, ending });
      });
    }
  }

  /** Stops the work on hosts, and fails all later work. */
  stop(error: PlayError): void {
    this.#stopped = error;
    for (const attempt of this.#attempts.values()) attempt.stop(error);
    // The process must live to report it.
    this.#hold();
  }

  async #ending(work: Work, attempt: Attempt): Promise<Ending> {
    const { worker, program, defaultVault } = this.#setup;
    try {
      if (this.#stopped) throw this.#stopped;
      if (program !== programPrint())
        throw new OtherCode(
          inputError(`ts-play has changed since the worker ${worker} was started`, {
            next: 'restart the worker',
            cause: new Cause('worker'),
          }),
        );
      this.#passwords ??= defaultVault && useVaultPasswords(defaultVault);
      await this.#passwords;
      const value = await this.#do(work, attempt);
      if (this.#stopped) throw this.#stopped;
      return { is: 'done', value };
    } catch (thrown) {
      const { signal } = attempt;
      return endingOf(
        this.#stopped ?? stopOf(signal) ?? (signal.aborted ? handedOver() : thrown),
        work,
        worker,
      );
    }
  }

  async #do(work: Work, attempt: Attempt): Promise<unknown> {
    const run = this.#run;
    const { signal } = attempt;
    if (work.kind === 'request') return wholeRun(run, work.request, attempt);
    if (work.kind === 'plan')
      return interruptible(signal, () => plan(run, work.submission, work.queue, work.key));
    const loaded = await orAborted(run.load(work.ticket), signal);
    if (work.kind === 'relay') {
      const connect = relayConnect(loaded, attempt.info.queue);
      return serveRelay(work.request, { mail: attempt.worker, signal, leaving: attempt.handover, connect });
    }
    if (work.kind === 'claims') return new ZoneClaims(loaded, work.order, attempt).run();
    const difference = await orAborted(run.differenceFrom(loaded.ticket.values, loaded.prepared), signal);
    if (work.kind === 'load') return { hasOtherValues: difference !== undefined };
    if (difference !== undefined) throw run.otherValues(difference);
    return reported(run, loaded, work.part, attempt);
  }

  #services(id: number): Services {
    const asker =
      <T>(name: keyof Services) =>
      (...args: readonly unknown[]) =>
        new Promise<T>((resolve) => {
          const question = ++this.#last;
          this.#questions.set(question, (value) => resolve(value as T));
          this.#send({ type: 'question', id, question, name, args });
        });
    return {
      save: asker('save'),
      fence: asker('fence'),
      permit: asker('permit'),
      send: asker('send'),
      leaveLate: asker('leaveLate'),
      readLate: asker('readLate'),
      openMailbox: asker('openMailbox'),
      post: asker('post'),
      receive: asker('receive'),
      closeMailbox: asker('closeMailbox'),
    };
  }

  #send(message: ToWorker): void {
    process.send?.(message, undefined, {}, () => {});
    this.#hold();
  }

  /** While work waits for nothing else, the channel must not hide a promise that can never settle. */
  #hold(): void {
    if (this.#attempts.size > 0 && this.#questions.size === 0 && !this.#stopped) process.channel?.unref();
    else process.channel?.ref();
  }
}
