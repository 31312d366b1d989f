import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';

/** A folder with Debian's packages of Chromium (see get-chromium.mjs). */
const UNPACKED = process.env['TS_PLAY_CHROMIUM'] ?? '/';
const PROGRAM = join(UNPACKED, 'usr/lib/chromium/chromium-headless-shell');

/** Why no browser can run on this machine; `undefined` when it can. */
export function whyNoBrowser(): string | undefined {
  return existsSync(PROGRAM) ? undefined : `${PROGRAM} is not installed`;
}

interface Message {
  readonly id?: number;
  readonly method?: string;
  readonly params?: Readonly<Record<string, unknown>>;
  readonly result?: Readonly<Record<string, unknown>>;
  readonly error?: { readonly message: string };
}

/** Keys that are no characters, with their codes. */
const KEY_CODES: Readonly<Record<string, number>> = {
  Enter: 13,
  Escape: 27,
  Tab: 9,
  End: 35,
  Home: 36,
  ArrowLeft: 37,
  ArrowUp: 38,
  ArrowRight: 39,
  ArrowDown: 40,
};

/** One page in a headless Chromium, which is driven with the DevTools protocol over a pipe. */
export class BrowserPage {
  /** Errors and warnings of the page's console, and exceptions. */
  readonly complaints: string[] = [];
  /** The addresses that the page has requested. */
  readonly requests: string[] = [];
  readonly #child: ChildProcess;
  readonly #input: Writable;
  readonly #profile: string;
  readonly #waiting = new Map<number, (message: Message) => void>();
  #session: string | undefined;
  #last = 0;
  #loaded = () => {};

  private constructor(child: ChildProcess, profile: string) {
    this.#child = child;
    this.#profile = profile;
    this.#input = child.stdio[3] as Writable;
    let rest = '';
    (child.stdio[4] as Readable).setEncoding('utf8').on('data', (text: string) => {
      const messages = (rest + text).split('\0');
      rest = messages.pop() ?? '';
      for (const message of messages) this.#receive(JSON.parse(message) as Message);
    });
  }

  static async start(): Promise<BrowserPage> {
    const profile = mkdtempSync(join(tmpdir(), 'ts-play-browser-'));
    const libraries = join(
      UNPACKED,
      'usr/lib',
      process.arch === 'arm64' ? 'aarch64-linux-gnu' : 'x86_64-linux-gnu',
    );
    const args = [
      '--headless',
      '--no-sandbox',
      '--disable-gpu',
      '--remote-debugging-pipe',
      `--user-data-dir=${profile}`,
    ];
    const child = spawn(PROGRAM, [...args, '--window-size=1400,900'], {
      env: {
        ...process.env,
        HOME: profile,
        LD_LIBRARY_PATH: [libraries, join(libraries, 'pulseaudio')].join(':'),
      },
      stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'],
    });
    const page = new BrowserPage(child, profile);
    const { targetId } = await page.#send('Target.createTarget', { url: 'about:blank' });
    const { sessionId } = await page.#send('Target.attachToTarget', { targetId, flatten: true });
    page.#session = String(sessionId);
    for (const domain of ['Page', 'Runtime', 'Log', 'Network']) await page.#send(`${domain}.enable`);
    return page;
  }

  async open(url: string): Promise<void> {
    const loaded = new Promise<void>((resolve) => {
      this.#loaded = resolve;
    });
    await this.#send('Page.navigate', { url: 'about:blank' });
    await loaded;
    this.requests.length = 0;
    const again = new Promise<void>((resolve) => {
      this.#loaded = resolve;
    });
    await this.#send('Page.navigate', { url });
    await again;
  }

  /** Opens a page, and returns the CPU seconds of its main thread. Other processes do not add to this time. */
  async cpuTimeToOpen(url: string): Promise<number> {
    await this.#send('Performance.enable', { timeDomain: 'threadTicks' });
    await this.open(url);
    const { metrics } = await this.#send('Performance.getMetrics');
    const all = metrics as readonly { readonly name: string; readonly value: number }[];
    return Number(all.find(({ name }) => name === 'ThreadTime')?.value);
  }

  /** The value of a JavaScript expression in the page. */
  async evaluate(expression: string): Promise<unknown> {
    const options = { expression, returnByValue: true, awaitPromise: true };
    const { result, exceptionDetails } = await this.#send('Runtime.evaluate', options);
    assert.equal(exceptionDetails, undefined, expression);
    return (result as { readonly value?: unknown }).value;
  }

  /** The visible text of all elements that match. */
  async texts(selector: string): Promise<readonly string[]> {
    const found = `[...document.querySelectorAll(${JSON.stringify(selector)})]`;
    return (await this.evaluate(
      `${found}.filter((each) => each.checkVisibility()).map((each) => each.innerText)`,
    )) as readonly string[];
  }

  /** Clicks with the mouse on the first visible element that matches and contains the text. */
  async click(selector: string, text = ''): Promise<void> {
    const place = (await this.evaluate(`(() => {
      const found = [...document.querySelectorAll(${JSON.stringify(selector)})]
        .find((each) => each.checkVisibility() && each.innerText.includes(${JSON.stringify(text)}));
      found?.scrollIntoView({ block: 'nearest' });
      const box = found?.getBoundingClientRect();
      return box && { x: box.x + Math.min(box.width / 2, 100), y: box.y + box.height / 2 };
    })()`)) as { readonly x: number; readonly y: number } | undefined;
    assert.ok(place, `no visible element ${selector} contains "${text}"`);
    const button = { ...place, button: 'left', clickCount: 1 };
    await this.#send('Input.dispatchMouseEvent', { type: 'mousePressed', ...button });
    await this.#send('Input.dispatchMouseEvent', { type: 'mouseReleased', ...button });
    await this.painted();
  }

  /** Presses a key such as `Enter`, or types a text. */
  async type(text: string): Promise<void> {
    const code = KEY_CODES[text];
    if (code === undefined) {
      for (const key of text) await this.#send('Input.dispatchKeyEvent', { type: 'keyDown', key, text: key });
    } else {
      const key = { key: text, windowsVirtualKeyCode: code };
      await this.#send('Input.dispatchKeyEvent', {
        type: 'keyDown',
        ...key,
        ...(text === 'Enter' ? { text: '\r' } : {}),
      });
      await this.#send('Input.dispatchKeyEvent', { type: 'keyUp', ...key });
    }
    await this.painted();
  }

  /** Resolves when the page has drawn its changes. */
  async painted(): Promise<void> {
    await this.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
  }

  /** Pretends that the user prefers light or dark pages, or has no JavaScript. */
  async emulate({ scheme = 'light', scripts = true }): Promise<void> {
    await this.#send('Emulation.setEmulatedMedia', {
      features: [{ name: 'prefers-color-scheme', value: scheme }],
    });
    await this.#send('Emulation.setScriptExecutionDisabled', { value: !scripts });
  }

  /** Writes a picture of the window, to look at. */
  async picture(path: string): Promise<void> {
    const { data } = await this.#send('Page.captureScreenshot', { format: 'png' });
    writeFileSync(path, Buffer.from(String(data), 'base64'));
  }

  async close(): Promise<void> {
    const closed = once(this.#child, 'close');
    this.#child.kill('SIGKILL');
    await closed;
    rmSync(this.#profile, { recursive: true, force: true, maxRetries: 5 });
  }

  async #send(method: string, params: object = {}): Promise<Readonly<Record<string, unknown>>> {
    this.#last += 1;
    const id = this.#last;
    const answer = new Promise<Message>((resolve) => {
      this.#waiting.set(id, resolve);
    });
    this.#input.write(`${JSON.stringify({ id, method, params, sessionId: this.#session })}\0`);
    const { result = {}, error } = await answer;
    assert.equal(error, undefined, `${method}: ${error?.message}`);
    return result;
  }

  #receive({ id, method, params = {}, ...message }: Message): void {
    if (id !== undefined) this.#waiting.get(id)?.(message);
    if (method === 'Page.loadEventFired') this.#loaded();
    if (method === 'Network.requestWillBeSent')
      this.requests.push((params['request'] as { readonly url: string }).url);
    if (method === 'Log.entryAdded' || method === 'Runtime.exceptionThrown')
      this.complaints.push(JSON.stringify(params));
  }
}
