import assert from 'node:assert/strict';
import type { Output } from '../../lib/report/reporter.ts';
import { BUILD_ERROR, failingRun, firstRun, RECORDINGS, WHOLE_TEXT } from '../support/recorded-events.ts';
import { draw } from './draw.ts';

const OUTPUTS: readonly Output[] = ['live', 'plain', 'json'];

describe('every reporter @ci', () => {
  for (const output of OUTPUTS) {
    for (const [name, events] of Object.entries(RECORDINGS)) {
      it(`${output} draws ${name}, also when events are missing`, async () => {
        for (let length = 0; length < events.length; length += 1) {
          await draw(output, events.slice(0, length), { verbosity: 3, diff: true });
        }
        const text = await draw(output, events);
        const recap = events.at(-1);
        assert(recap?.type === 'recap');
        for (const host of Object.keys(recap.hosts)) assert(text.includes(host), `${host} is missing`);
      });
    }

    it(`${output} shows a complete error`, async () => {
      const text = await draw(output, failingRun);
      const parts = [BUILD_ERROR.what, BUILD_ERROR.next ?? '', ...(BUILD_ERROR.why ?? '').split('\n')];
      const shown = output === 'json' ? parts.map((part) => JSON.stringify(part).slice(1, -1)) : parts;
      // The live view folds long lines between words.
      const unfolded = (lines: string) => (output === 'live' ? lines.replaceAll(/\s+/g, ' ') : lines);
      for (const part of shown) assert(unfolded(text).includes(unfolded(part)), `${part} is missing`);
    });

    it(`${output} shows the line of a playbook with an error`, async () => {
      const error = {
        ...BUILD_ERROR,
        where: 'site.ts:3:9',
        source: '3 | throw new Error(why);\n  |         ^',
      };
      const text = await draw(
        output,
        failingRun.map((event) => ('error' in event && event.error ? { ...event, error } : event)),
      );
      const lines = output === 'json' ? [JSON.stringify(error.source)] : error.source.split('\n');
      for (const line of lines) assert(text.includes(line), `${line} is missing in ${text}`);
    });
  }

  for (const output of ['live', 'plain'] as const) {
    it(`${output} shows diffs only with the diff option, and never full texts`, async () => {
      assert(!(await draw(output, firstRun)).includes('maxconn'));
      assert((await draw(output, firstRun, { diff: true })).includes('+    maxconn 4096'));
      const check = RECORDINGS['check mode'] ?? [];
      assert(!(await draw(output, check, { diff: true, verbosity: 3 })).includes(WHOLE_TEXT.trim()));
    });
  }

  it('live falls back to plain when the output can not be redrawn', async () => {
    const before = process.env['TERM'];
    process.env['TERM'] = 'dumb';
    try {
      assert.match(await draw('live', firstRun), /^\nPLAY RabbitMQ cluster/);
    } finally {
      if (before === undefined) delete process.env['TERM'];
      else process.env['TERM'] = before;
    }
  });
});
