import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { commandScript, fileScript } from '../../lib/adhoc/command-script.ts';
import type { HostSession } from '../../lib/host/session.ts';
import { type Script, sh } from '../../lib/util/sh.ts';
import { localSession } from './site.ts';

describe('the script of an ad hoc command @ci', () => {
  let session: HostSession;
  /** For temporary files. The machine's folder has those of other specs too. */
  let folder: string;
  before(() => {
    session = localSession();
    folder = mkdtempSync(join(tmpdir(), 'ts-play-script-'));
  });
  after(() => {
    rmSync(folder, { recursive: true });
    return session.close();
  });

  async function ran(script: Script) {
    const lines: string[] = [];
    const reply = await session.exec({ script, timeLimit: 20, onLine: (_stream, line) => lines.push(line) });
    assert.ok(typeof reply === 'object');
    return { code: reply.code, lines };
  }

  it('gives one word to the shell', async () => {
    assert.deepEqual(await ran(commandScript(['printf "%s\\n" b a | sort; exit 3'])), {
      code: 3,
      lines: ['a', 'b'],
    });
    assert.deepEqual(await ran(commandScript(['echo "$UNSET_VARIABLE"; false; echo on'])), {
      code: 0,
      lines: ['', 'on'],
    });
  });

  it('gives several words to the program as they are', async () => {
    const words = ['*', "it's", '$HOME', 'a  b', '', ';'];
    assert.deepEqual(await ran(commandScript(['printf', '%s\\n', ...words])), { code: 0, lines: words });
  });

  it('runs in the home folder', async () => {
    assert.deepEqual((await ran(commandScript(['pwd -P']))).lines, [homedir()]);
  });

  it('reports a syntax error', async () => {
    const { code, lines } = await ran(commandScript(['echo "']));
    assert.notEqual(code, 0);
    assert.match(lines.join('\n'), /[Uu]nterminated|unexpected|matching/);
  });

  it('runs a script with the interpreter of its first line, and removes it', async () => {
    const run = (text: string, args: readonly string[] = []) =>
      ran(sh`export TMPDIR=${folder}; ${fileScript('/home/ann/some script.sh', Buffer.from(text), args)}`);
    assert.deepEqual((await run('dirname "$(dirname "$0")"')).lines, [folder]);
    const bash = await run('#!/usr/bin/env bash\nx=(1 2)\necho "$x $1 $(basename "$0")"\nexit 4\n', ["o'ne"]);
    assert.deepEqual(bash, { code: 4, lines: ["1 o'ne some script.sh"] });
    assert.deepEqual(await run('#!/bin/sh -eu\nfalse\necho no'), { code: 1, lines: [] });
    assert.deepEqual(await run('echo "$#"', ['a b', 'c']), { code: 0, lines: ['2'] });
    assert.deepEqual(readdirSync(folder), []);
  });

  it('refuses files that are no scripts', () => {
    const refused = (content: string) => () => fileScript('x', Buffer.from(content), []);
    assert.throws(refused('ELF\0\0'), /not a script/);
    assert.throws(refused('#!/bin/sh\r\necho\r\n'), /Windows line endings/);
    assert.throws(refused('#'.repeat(1024 * 1024 + 1)), /larger than 1 MiB/);
  });
});
