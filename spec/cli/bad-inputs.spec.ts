import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import type { Job, Result } from './bad-inputs/run.ts';
import { badInputs } from './bad-inputs/table.ts';
import { Workplace } from './command.ts';

/** The exact messages. `TS_PLAY_WRITE_MESSAGES=1` writes the file; read the difference before you commit it. */
const MESSAGES = join(packageRoot, 'spec/cli/bad-inputs/messages.txt');

const HOSTS = `all:
  children:
    web:
      hosts:
        web1:
        web2:
`;

const SITE = `import { defineRole, definePlaybook } from 'ts-play';
const mark = defineRole({
  name: 'mark',
  description: 'has a variable',
  prefix: 'mark_',
  vars: {
    type: 'object',
    additionalProperties: false,
    properties: {
      mark_count: { type: 'integer', default: 1, description: 'how often' },
      mark_on: { type: 'boolean', default: true, description: 'whether' },
    },
  },
  steps: [() => () => []],
});
export default definePlaybook({ plays: [{ name: 'marks', hosts: 'all', roles: [mark()] }] });
`;

/** The user's own code is wrong: only the user knows what it should do. */
const UNADVISED = ['an error at the top', 'a syntax error'].map((title) => `playbooks: ${title}`);

const inputs = Object.entries(badInputs).flatMap(([subject, cases]) =>
  cases.map((input) => ({ ...input, title: `${subject}: ${input.title}` })),
);

describe('bad input @ci', () => {
  const place = new Workplace();
  const results = new Map<string, Result>();
  // Every host of the inventories is at this address.
  let contacts = 0;
  const server = createServer((socket) => {
    contacts += 1;
    // Too old: the client gives up at once.
    socket.end('SSH-1.0-old\r\n');
  });

  async function run(jobs: readonly Job[]): Promise<readonly Result[]> {
    const { port } = server.address() as AddressInfo;
    const address = ['-e', JSON.stringify({ ansible_host: '127.0.0.1', ansible_port: port })];
    const { options } = place.commandLine();
    place.write({
      'jobs.json': JSON.stringify(jobs.map(({ folder, args }) => ({ folder, args: [...address, ...args] }))),
    });
    const script = join(packageRoot, 'spec/cli/bad-inputs/run.ts');
    const paths = [place.path('jobs.json'), place.path('results.json')];
    // The process ends with the exit code of a command line.
    const stderr = await new Promise<string>((resolve) => {
      execFile(process.execPath, [script, ...paths], options, (_error, _stdout, text) => resolve(text));
    });
    assert.equal(stderr, '');
    return JSON.parse(readFileSync(place.path('results.json'), 'utf8')) as readonly Result[];
  }

  before(async () => {
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    place.write({ 'hosts.yml': HOSTS, 'site.mjs': SITE });
    const jobs = inputs.map(({ files = {}, args }, index) => {
      const folder = place.path(String(index));
      mkdirSync(folder);
      for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
      return { folder, args };
    });
    // In one process, the errors in a TypeScript file would also concern the playbooks after it.
    const isTyped = ({ args }: Job) => args[0]?.endsWith('.ts') === true;
    for (const part of [jobs.filter((job) => !isTyped(job)), jobs.filter(isTyped)]) {
      for (const [index, result] of (await run(part)).entries()) {
        const job = part[index];
        results.set(inputs[job === undefined ? -1 : jobs.indexOf(job)]?.title ?? '', result);
      }
    }
  });
  after(() => {
    server.close();
    place.dispose();
  });

  /** Without the names of folders, which differ from run to run. */
  const shown = (title: string) =>
    (results.get(title)?.text ?? '').replaceAll(new RegExp(`${place.folder}(?:/\\d+)?`, 'g'), 'FOLDER');

  it('has at least 60 cases', () => assert.ok(inputs.length >= 60));

  it('contacts no host, but good input does', async () => {
    assert.equal(contacts, 0);
    const [good] = await run([{ folder: place.folder, args: ['site.mjs', '-i', 'hosts.yml'] }]);
    assert.equal(good?.code, 4, good?.text);
    assert.ok(contacts > 0);
  });

  for (const { title } of inputs) {
    it(`ends with exit code 1 and one message: ${title}`, () => {
      const text = shown(title);
      assert.equal(results.get(title)?.code, 1, text);
      // A line of a stack; the place of an error begins with "at:".
      assert.doesNotMatch(text, /^\s+at /m);
      assert.doesNotMatch(text, /hunter/);
      // Advice follows, on a line or in a sentence of its own.
      if (!UNADVISED.includes(title)) assert.match(text.trim(), /\n {2}next: |^error: .*(?:\n|\. [A-Z])/);
      // What is wrong in a file is shown in the file.
      const [, file, line] = /^ {2}at: (?:.*, )?(\S+):(\d+):\d+$/m.exec(text) ?? [];
      if (file !== undefined && !/^-e|encrypted/.test(file + text)) {
        assert.match(text, new RegExp(`^ +${line} \\| .*\\n +\\| .*\\^$`, 'm'));
      }
    });
  }

  it('gives the exact messages of messages.txt', () => {
    const text = inputs.map(({ title }) => `## ${title}\n${shown(title).trimEnd()}\n`).join('\n');
    if (process.env['TS_PLAY_WRITE_MESSAGES'] !== undefined) writeFileSync(MESSAGES, text);
    assert.equal(text, readFileSync(MESSAGES, 'utf8'));
  });
});
