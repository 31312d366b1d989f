import { once } from 'node:events';
import { stripVTControlCharacters } from 'node:util';
import { type AnsibleCommand, ansibleTerminal } from '../../../util/ansible-program.ts';
import { perRun } from '../../../util/run-scope.ts';
import { runRedactor } from '../../../util/secrets/redact.ts';
import { withSecrets } from '../../../util/secrets/slow-secrets.ts';
import { taggedSecret } from '../../../vault/tags.ts';
import type { ExternalContext } from '../run/jobs.ts';
import { maskLines, maskText } from './masking.ts';
import type { EndMessage, Message, PauseMessage, PlayMessage } from './messages.ts';
import { reportPortedRole } from './ported-roles.ts';
import { runAnsible } from './process.ts';
import { optionsOf, setupOf, translatedInventory } from './setup.ts';
import { YamlWriter } from './yaml.ts';

/** The most characters that are kept of what Ansible prints during one play. */
const MAX_STDERR = 1024 * 1024;
const WARNING = '[WARNING]: ';

/** The facts, variables, hosts and groups that earlier Ansible tasks of the run have set. */
const memory = perRun(() => new Map<string, string>());

/** Why Ansible is not working: it waits, has finished, or has exited early. */
export type Stop = PauseMessage | EndMessage | { readonly type: 'exit'; readonly how: string };

/** Starts a play. */
export interface PlayOrder {
  /** Its index in the playbook. */
  readonly play: number;
  /** The hosts that have failed before this process. */
  readonly removed: readonly string[];
  /** The hosts on which earlier roles of the same play may have run. */
  readonly continuing: readonly string[];
  readonly hasStartTask: boolean;
}

type PlayListener = (message: PlayMessage, gone: AbortSignal) => Promise<object>;

/** One `ansible-playbook` process. It loads its playbook, and then runs each play when it is told to. */
export class AnsibleSession {
  /** Resolves when the playbook is loaded, or can't be loaded. */
  readonly loaded: Promise<Stop>;
  readonly #context: ExternalContext;
  readonly #yaml = new YamlWriter();
  readonly #closed = new AbortController();
  readonly #exited: Promise<Stop>;
  readonly #roles: object | undefined;
  readonly #command: AnsibleCommand | undefined;
  readonly #terminal = ansibleTerminal().current;
  #stderr = '';
  #end: EndMessage | undefined;
  #onPause: (pause: PauseMessage) => void = () => {};
  #resume: ((order: object) => void) | undefined;
  #listener: PlayListener | undefined;

  /** @param source the path of a playbook, or a function that returns the data for `python/ts_play_roles.py` */
  constructor(
    context: ExternalContext,
    source: string | ((yaml: YamlWriter) => object),
    command?: AnsibleCommand,
  ) {
    this.#command = command;
    const isPlaybook = typeof source === 'string';
    this.#context = context;
    this.#roles = isPlaybook ? undefined : source(this.#yaml);
    const redactor = runRedactor();
    this.#exited = runAnsible({
      options: optionsOf(context, isPlaybook),
      playbook: isPlaybook ? source : undefined,
      answer: (message, gone) => this.#answer(message, gone),
      readsStdin: command?.args.some((arg) => arg.endsWith('-file=-')) ?? false,
      onLines: (stream, text) => {
        if (stream === 'stderr') this.#stderr = (this.#stderr + text).slice(-MAX_STDERR);
        if (command && (stream === 'stdout' || this.#terminal?.showsOutput))
          this.#terminal?.write(stream, maskLines(text, redactor));
      },
      signal: AbortSignal.any([this.#closed.signal, context.options.signal ?? this.#closed.signal]),
    }).then((how) => this.#end ?? { type: 'exit', how });
    this.loaded = this.#nextStop();
  }

  /** Runs one play. After the last play, it waits for the end of the process. */
  async play(order: PlayOrder, listener: PlayListener): Promise<Stop> {
    await this.loaded;
    this.#listener = listener;
    this.#resume?.({ ...order, memory: [...memory()] });
    return this.#nextStop();
  }

  /** What Ansible has printed since the last call, without deprecations. */
  takeOutput(): { readonly warnings: readonly string[]; readonly errors: string } {
    const messages = runRedactor()
      .clean(stripVTControlCharacters(this.#stderr))
      .split(/^(?=\[[A-Z ]+\]:|ERROR!|Traceback )/m);
    this.#stderr = '';
    const warnings = messages.filter(
      (text) =>
        !this.#terminal?.showsOutput && text.startsWith(WARNING) && !text.includes('deprecation_warnings'),
    );
    return {
      warnings: warnings.map((text) => text.slice(WARNING.length).trim().replaceAll(/\s+/g, ' ')),
      errors: messages
        .filter((text) => !/^\[[A-Z ]*WARNING\]/.test(text))
        .join('')
        .trim(),
    };
  }

  /** Ends the process, and removes its files. */
  async close(): Promise<void> {
    this.#closed.abort();
    await this.#exited.catch(() => {});
  }

  #nextStop(): Promise<Stop> {
    const paused = Promise.withResolvers<Stop>();
    this.#onPause = paused.resolve;
    return Promise.race([paused.promise, this.#exited]);
  }

  async #answer(message: Message, gone: AbortSignal): Promise<object> {
    switch (message.type) {
      case 'setup':
        return { ...(await setupOf(this.#context, this.#yaml, this.#command)), roles: this.#roles };
      case 'inventory':
        return { document: this.#yaml.document(await translatedInventory(this.#context)) };
      case 'mask':
        return { texts: message.texts.map((text) => maskText(text, runRedactor(), message.kept)) };
      case 'prompt': {
        const answer =
          (await this.#terminal?.prompt?.(runRedactor().clean(message.question), message.isPrivate)) ?? '';
        if (message.isPrivate) runRedactor().learn(answer);
        return { answer };
      }
      case 'ported':
        reportPortedRole(message.entry, (this.#roles ?? this.#listener) !== undefined);
        return {};
      case 'hide':
        for (const value of message.values) runRedactor().learn(value);
        return {};
      case 'tag':
        if (message.tag === '!secret') runRedactor().learn(String(message.text));
        return { template: this.#yaml.lookup(taggedSecret(message.tag, message.text, message.place)) };
      case 'secret': {
        const value = await withSecrets(() => this.#yaml.secret(message.number)?.reveal() ?? '');
        runRedactor().learn(value);
        return { value };
      }
      case 'pause': {
        const order = Promise.withResolvers<object>();
        this.#resume = order.resolve;
        this.#onPause(message);
        return Promise.race([order.promise, once(gone, 'abort')]);
      }
      case 'end':
        this.#end = message;
        for (const [key, value] of message.memory) memory().set(key, value);
        return {};
      default:
        return this.#listener?.(message, gone) ?? { error: 'no play is running' };
    }
  }
}
