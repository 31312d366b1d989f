import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  action,
  definePlaybook,
  parseInventory,
  type RunOptions,
  run,
  type Script,
  sh,
  type WrittenPlay,
  type WrittenTaskOptions,
} from '../../lib/index.ts';

/** Runs plays on this machine. Each spec gets a new temporary directory. Call it inside `describe`. */
export function localPlays() {
  let directory = '';
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'ts-play-spec-'));
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));
  const path = (name = '') => join(directory, name);
  const append = (words: Script) => sh`echo ${words} >>${path('log')}`;
  return {
    path,
    append,
    /** A task that appends a line to the log. */
    log: (words: Script, options?: WrittenTaskOptions) =>
      action({ title: 'log', run: append(words) }, options),
    async play(play: Partial<WrittenPlay>, options: Partial<RunOptions> = {}) {
      const warnings: string[] = [];
      const result = await run(definePlaybook({ plays: [{ name: 'test', hosts: 'all', ...play }] }), {
        inventory: parseInventory(
          'all: {hosts: {here: {ansible_connection: local, color: red}}}',
          'hosts.yml',
        ),
        onEvent: (event) => void (event.type === 'warning' && warnings.push(event.text)),
        ...options,
      });
      const logged = existsSync(path('log')) ? readFileSync(path('log'), 'utf8').trimEnd().split('\n') : [];
      return { ...result, warnings, logged };
    },
  };
}
