// Lines in the style of deployment scripts. With any value, the programs must receive what they receive for a plain word that is
// written into the line without `sh`. TS_PLAY_SH_CORPUS=all adds bash and more values.
import assert from 'node:assert/strict';
import { sh } from '../../lib/util/sh.ts';
import { sampleOf } from '../support/sample.ts';
import { corpus, observe, SPECIAL, tagArguments } from './sh-corpus/judge.ts';

const IS_FULL = process.env['TS_PLAY_SH_CORPUS'] === 'all';
const VALUES = IS_FULL ? [SPECIAL, 'Ann Lee', "it's", 'pa$word'] : [SPECIAL];
const WORD = 'PLACEHOLDER';

describe('sh in deployment scripts @ci', function () {
  this.timeout(300_000);
  const files = { data: VALUES, launchers: VALUES, interpreters: ['Ann Lee'] };
  for (const shell of IS_FULL ? ['dash', 'bash'] : ['dash'])
    for (const [file, values] of Object.entries(files))
      it(`delivers the exact value in the lines of ${file}.txt under ${shell}`, () => {
        const templates = sampleOf(corpus(file));
        const run = (script: (template: string) => string) => observe(shell, templates.map(script));
        const plain = run((template) => template.replaceAll('§', WORD));
        for (const value of values) {
          const actual = run((template) => sh(...tagArguments(template, value)).reveal());
          for (const [index, template] of templates.entries()) {
            assert.ok(plain[index]?.join().includes(WORD), `no program receives the value: ${template}`);
            // The commands of a pipeline run in any order.
            const calls = plain[index]?.map((call) => call.replaceAll(WORD, () => value)).sort();
            assert.deepEqual({ template, calls: actual[index]?.toSorted() }, { template, calls });
          }
        }
      });

  it('rejects special characters in each line of interpreters.txt', () => {
    for (const template of corpus('interpreters'))
      assert.throws(() => sh(...tagArguments(template, SPECIAL)), /in the program text of/, template);
  });
});
