// node main.ts [--record] OUTPUT NAME… plays the cases, and writes NAME.txt and NAME.full.txt for each.
// With --record, it takes new answers from a sandbox.
import './controller.ts';
import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect, parseArgs } from 'node:util';
import { formatError, PlayError } from '../../../lib/index.ts';
import { runRequest } from '../../../roles/program/project.ts';
import { CASES } from '../cases/index.ts';
import type { Case, Session } from './case.ts';
import { resetClock } from './controller.ts';
import { Names } from './names.ts';
import { Sandbox } from './sandbox.ts';
import { type Answers, answersIn, Transcript } from './transcript.ts';

const checkout = join(import.meta.dirname, '../../..');

function sessionOf(folder: string, transcript: Transcript, { hosts = ['web1'] }: Case): Session {
  const { connect, onEvent } = transcript;
  const inventory = {
    all: { vars: { ansible_user: 'root' }, hosts: Object.fromEntries(hosts.map((name) => [name, {}])) },
  };
  const session: Session = {
    folder,
    context: { cwd: folder, inventory, connect, onEvent },
    async step(title, expected, run) {
      await new Promise((resolve) => setTimeout(resolve, 1000));
      transcript.note(`\n# ${title}`);
      const { exitCode } = await run().catch((error: unknown) => {
        if (!(error instanceof PlayError)) throw error;
        transcript.note(`  thrown ${JSON.stringify(formatError(error))}`);
        return { exitCode: 1 };
      });
      assert.equal(exitCode, expected, `the exit code of "${title}" is ${exitCode}`);
    },
    run: (title, playbook, exitCode = 0, request = {}) =>
      session.step(title, exitCode, () =>
        runRequest({ playbook: 'site', ...request }, { ...session.context, playbook }),
      ),
    async checkAndRun(playbook, [check, run] = [0, 0]) {
      await session.run('dry run', playbook, check, { check: true, diff: true });
      await session.run('run', playbook, run);
    },
  };
  return session;
}

async function play(each: Case, answers: Answers): Promise<Transcript> {
  const home = realpathSync(mkdtempSync(join(tmpdir(), 'ts-play-transcript-')));
  const folder = join(home, 'project');
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), '{ "name": "shop", "type": "module" }\n');
  process.env['HOME'] = home;
  process.chdir(folder);
  resetClock();
  const transcript = new Transcript(answers, new Names({ home, checkout }));
  await transcript.follow(each.play(sessionOf(folder, transcript, each))).catch((error: unknown) => {
    for (const lines of [transcript.lines, transcript.fullLines]) lines.push(`! ${inspect(error)}`);
  });
  process.chdir(checkout);
  rmSync(home, { recursive: true });
  return transcript;
}

async function record(each: Case): Promise<Transcript> {
  const sandbox = new Sandbox(each);
  return play(each, async (request, names) =>
    names.store(await sandbox.answer(request), request.channel),
  ).finally(() => sandbox.close());
}

process.umask(0o022);
const { values, positionals } = parseArgs({
  options: { record: { type: 'boolean' } },
  allowPositionals: true,
});
const [output = '', ...names] = positionals;
const recorded = (name: string) => join(import.meta.dirname, `../recorded/${name}.txt`);
for (const name of values.record ? [] : Object.keys(CASES))
  assert.ok(
    existsSync(recorded(name)),
    `${name} has no transcript: record it with UPDATE_TRANSCRIPTS=${name}`,
  );
for (const name of names) {
  const each = CASES[name] ?? assert.fail(`no case has the name ${name}`);
  const { lines, fullLines } = values.record
    ? await record(each)
    : await play(each, answersIn(readFileSync(recorded(name), 'utf8')));
  writeFileSync(join(output, `${name}.txt`), `${lines.join('\n').trim()}\n`);
  writeFileSync(join(output, `${name}.full.txt`), `${fullLines.join('\n').trim()}\n`);
}
process.exit();
