import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { htmlPage } from '../../../lib/extras/html-report/api.ts';
import type { RunEvent, TaskRef } from '../../../lib/model/results/events.ts';
import type { RecordedRun } from '../../../lib/model/results/recorded-run.ts';
import { BrowserPage, whyNoBrowser } from '../../support/browser.ts';
import { largeRun } from '../../support/large-run.ts';
import { recorded } from '../../support/recorded-run.ts';

const reason = whyNoBrowser();
const HOSTILE = '</script><img src=x onerror="document.title=1"><script>document.title=2</script>';

/** Opens pages in a real Chromium and uses them with mouse and keyboard. */
describe(`the page in a browser${reason ? ` (skipped: ${reason})` : ''} @ci`, () => {
  const writePage = (path: string, run: RecordedRun) => writeFileSync(path, htmlPage(run));
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-page-'));
  const large = pathToFileURL(join(folder, 'large.html')).href;
  let page: BrowserPage;
  before(async function () {
    if (reason) {
      assert.ok(!process.env['CI'], reason);
      console.log(`SKIPPED: the HTML page was not tested in a browser: ${reason}`);
      return this.skip();
    }
    writePage(join(folder, 'large.html'), largeRun(500, 100));
    page = await BrowserPage.start();
  });
  after(async () => {
    await page?.close();
    rmSync(folder, { recursive: true, force: true });
  });
  beforeEach(async () => {
    await page.emulate({});
    await page.open(large);
  });
  afterEach(() => {
    assert.deepEqual(page.complaints, [], 'the browser found errors');
    assert.equal(page.requests.length, 1, `the page loaded something: ${page.requests.join(', ')}`);
  });

  const rows = () => page.texts('.tree .row');
  const names = () => page.texts('.tree .name');

  it('shows the first failure with its output, and leads to its task', async () => {
    const [problem = ''] = await page.texts('.problem');
    assert.match(problem, /^First failure: web068 [\s\S]*exit code 1[\s\S]*unknown directive/);
    await page.click('.problem a', 'Show it in the list');
    assert.match(
      (await page.texts('aside')).join(),
      /failed[\s\S]*part-95[\s\S]*web068[\s\S]*unknown directive/,
    );
    assert.match((await page.texts('[aria-selected=true]')).join(), /part-95/);
  });

  it('draws only the rows in the window, also far below', async () => {
    assert.equal((await names())[0], 'web001');
    assert.ok((await rows()).length < 100);
    await page.click('.tree .row', 'web001');
    await page.type('End');
    assert.equal((await names()).at(-1), 'web500');
    assert.ok((await rows()).length < 100);
  });

  it('shows only changes, with their diffs', async () => {
    await page.click('button', 'changed');
    assert.deepEqual(await page.texts('[role=status]'), ['2,172 of 49,960 tasks']);
    assert.ok((await page.texts('.tree .status')).every((status) => status === 'changed'));
    await page.click('.tree .row', 'content, mode 0600 → 0644');
    assert.deepEqual(await page.texts('.diff .removed'), ['-worker_processes 2;\n']);
  });

  it('searches while you type, after a slash', async () => {
    await page.type('/');
    await page.type('web07 part-42');
    assert.deepEqual(await page.texts('[role=status]'), ['10 of 49,960 tasks']);
    assert.deepEqual((await names()).slice(0, 2), ['web070', 'file /etc/nginx/part-42.conf']);
  });

  it('groups by role, task and host', async () => {
    await page.click('button', 'by role');
    assert.deepEqual(await names(), ['base', 'users', 'nginx', 'app', 'monitoring']);
    await page.click('.tree .row', 'monitoring');
    await page.click('.tree .row', 'part-95');
    assert.match((await rows()).join('\n'), /part-95\.conf\s+10 failed/);
  });

  it('has an address that leads to the same view', async () => {
    await page.click('button', 'failed');
    await page.click('.tree .row', 'exit code 1');
    const address = String(await page.evaluate('location.href'));
    const before = [await rows(), await page.texts('aside')];
    assert.match(address, /#status=failed&task=\d+$/);
    await page.open(address);
    assert.deepEqual([await rows(), await page.texts('aside')], before);
  });

  it('can be used with the keyboard alone', async () => {
    await page.evaluate('document.querySelector(".tree").focus()');
    for (const key of ['ArrowDown', 'ArrowRight', 'ArrowRight', 'ArrowRight', 'ArrowDown', 'Enter'])
      await page.type(key);
    assert.match((await page.texts('aside')).join(), /part-0[\s\S]*web002/);
    await page.type('Escape');
    assert.deepEqual(await page.texts('aside'), []);
  });

  it('is light or dark like the system, until you choose', async () => {
    const back = () => page.evaluate('getComputedStyle(document.body).backgroundColor');
    const light = await back();
    await page.emulate({ scheme: 'dark' });
    const dark = await back();
    assert.notEqual(dark, light);
    await page.open(large);
    await page.click('button', 'Light');
    assert.equal(await back(), light);
    await page.click('button', 'Dark');
    assert.equal(await back(), dark);
  });

  it('shows the summary and the counts of hosts without JavaScript', async () => {
    await page.emulate({ scripts: false });
    await page.open(large);
    assert.match((await page.texts('.problem')).join(), /First failure/);
    assert.deepEqual(await page.texts('.problem .more'), [], 'the list needs JavaScript');
    assert.match((await page.texts('table')).join(), /web500\s+95/);
  });

  it('runs no code that a host has printed', async () => {
    const ref: TaskRef = { id: '1', play: 'p', role: HOSTILE, host: 'web1', task: HOSTILE };
    const output: RunEvent = { type: 'output', ...ref, stream: 'stdout', line: HOSTILE };
    const error = { kind: 'failed', what: HOSTILE, why: HOSTILE } as const;
    writePage(
      join(folder, 'hostile.html'),
      recorded({ type: 'run', playbook: 'site.ts', check: false, plays: [] }, output, {
        type: 'task',
        ...ref,
        status: 'failed',
        changes: [{ what: HOSTILE }],
        diff: HOSTILE,
        error,
        durationMs: 1,
      }),
    );
    await page.open(pathToFileURL(join(folder, 'hostile.html')).href);
    await page.click('.problem a', 'Show it in the list');
    assert.ok((await page.texts('aside')).join().includes(HOSTILE));
    assert.equal(await page.evaluate('document.images.length'), 0);
    assert.match(String(await page.evaluate('document.title')), /^site\.ts/);
  });

  it('loads 50,000 results in about a second', async () => {
    const seconds = await page.cpuTimeToOpen(large);
    assert.ok(seconds > 0 && seconds < 3, `${seconds} s of CPU time`);
  });
});
