import { type ChildProcess, spawn } from 'node:child_process';
import { pathToFileURL } from 'node:url';

/** `npm exec` keeps it in npm's cache. */
const PACKAGE = 'yaml-language-server@2.0.0';

interface Message {
  readonly id?: number;
  readonly method?: string;
  readonly params?: { readonly uri?: string; readonly diagnostics?: readonly Diagnostic[] };
  readonly result?: unknown;
}

/** A mistake that an editor underlines. Lines and characters count from 0. */
export interface Diagnostic {
  readonly message: string;
  readonly range: { readonly start: { readonly line: number; readonly character: number } };
}

/** The YAML language server of editors, as a child process. */
export class LanguageServer {
  readonly #child: ChildProcess;
  readonly #waiting = new Set<(message: Message) => void>();
  #last = 0;
  #input = Buffer.alloc(0);

  constructor(cwd: string) {
    this.#child = spawn(
      'npm',
      ['exec', '--yes', '--prefer-offline', `--package=${PACKAGE}`, '--', 'yaml-language-server', '--stdio'],
      { cwd, stdio: ['pipe', 'pipe', 'inherit'], detached: true },
    );
    this.#child.stdout?.on('data', (chunk: Buffer) => this.#read(chunk));
  }

  async start(): Promise<void> {
    await this.#request('initialize', {
      processId: process.pid,
      rootUri: null,
      capabilities: { textDocument: { publishDiagnostics: {}, completion: {} } },
    });
    this.#send({ method: 'initialized', params: {} });
  }

  /** Opens a document in the editor. @returns its mistakes */
  async open(path: string, text: string): Promise<readonly Diagnostic[]> {
    const uri = pathToFileURL(path).href;
    const found = this.#wait(
      (message) => message.params?.uri === uri && message.params.diagnostics !== undefined,
    );
    const textDocument = { uri, languageId: 'yaml', version: 1, text };
    this.#send({ method: 'textDocument/didOpen', params: { textDocument } });
    return (await found).params?.diagnostics ?? [];
  }

  /** The words that the editor suggests at a position of an open document. */
  async complete(path: string, line: number, character: number): Promise<readonly string[]> {
    const { result } = await this.#request('textDocument/completion', {
      textDocument: { uri: pathToFileURL(path).href },
      position: { line, character },
    });
    const { items } = result as { readonly items: readonly { readonly label: string }[] };
    return items.map(({ label }) => label);
  }

  stop(): void {
    // npm starts the server as a child process.
    if (this.#child.pid !== undefined) process.kill(-this.#child.pid, 'SIGKILL');
  }

  #request(method: string, params: object): Promise<Message> {
    this.#last += 1;
    const id = this.#last;
    const answer = this.#wait((message) => message.id === id && message.method === undefined);
    this.#send({ id, method, params });
    return answer;
  }

  #wait(matches: (message: Message) => boolean): Promise<Message> {
    return new Promise((resolve) => {
      const listener = (message: Message) => {
        if (!matches(message)) return;
        this.#waiting.delete(listener);
        resolve(message);
      };
      this.#waiting.add(listener);
    });
  }

  #send(message: object): void {
    const text = JSON.stringify({ jsonrpc: '2.0', ...message });
    this.#child.stdin?.write(`Content-Length: ${Buffer.byteLength(text)}\r\n\r\n${text}`);
  }

  #read(chunk: Buffer): void {
    this.#input = Buffer.concat([this.#input, chunk]);
    for (;;) {
      const end = this.#input.indexOf('\r\n\r\n');
      const length = Number(/Content-Length: (\d+)/i.exec(this.#input.subarray(0, end).toString())?.[1]);
      const start = end + 4;
      if (end < 0 || this.#input.length < start + length) return;
      const message = JSON.parse(this.#input.subarray(start, start + length).toString()) as Message;
      this.#input = this.#input.subarray(start + length);
      // The server asks for the settings of the editor: it has none.
      if (message.id !== undefined && message.method !== undefined) {
        const { items = [] } = (message.params ?? {}) as { readonly items?: readonly unknown[] };
        this.#send({ id: message.id, result: items.map(() => null) });
      }
      for (const listener of [...this.#waiting]) listener(message);
    }
  }
}
