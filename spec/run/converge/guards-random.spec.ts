// Generated POSIX guards, compared with dash. TS_PLAY_GUARD_CASES=2000 SEED=7 runs more.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { command, sh } from '../../../lib/index.ts';
import { pick, type Random, seeded } from '../../inventory/generator.ts';
import { eachWorld, type World } from '../../undo/world.ts';

const SEED = Number(process.env['SEED'] ?? 1);
const CASES = Number(process.env['TS_PLAY_GUARD_CASES'] ?? 300);

/** A program that ends with its first argument, prints a message if the second is `loud`, and logs both for the reference. */
const PART = `#!/bin/sh
[ -z "$LOG" ] || echo "$1 $2" >>"$LOG"
[ "$2" = quiet ] || echo message >&2
exit "$1"`;

/** The reference is the same guard, but logs `lost` where the shell discards a failure. */
type Guard = { readonly text: string; readonly reference: string };

function generate(random: Random, depth: number): Guard {
  if (depth === 0 || random() < 0.2) {
    const text = `./part ${pick(random, [0, 0, 0, 0, 1, 1, 1, 2, 3])} ${pick(random, ['quiet', 'quiet', 'loud'])}`;
    return { text, reference: text };
  }
  const [a, b] = [generate(random, depth - 1), generate(random, depth - 1)];
  const grouped = (text: string) => (/^[\w./ ]+$/.test(text) ? text : `{ ${text}; }`);
  const form = pick<(first: string, second: string, lose: (text: string) => string) => string>(random, [
    (x, y) => `${x} && ${y}`,
    (x, y) => `${x} || ${y}`,
    (x, y, lose) => `${lose(x)} | ${y}`,
    (x, y, lose) => `${lose(x)} | ${lose('./part 0 loud')} | ${y}`,
    (x, y, lose) => `${lose(x)} | (${y})`,
    (x, y, lose) => `[ -z "$(${lose(x)})" ] && ${y}`,
    (x) => `! ${x}`,
    (x) => `( ${x} )`,
    (x, y) => `if ${x}; then ${y}; fi`,
    (x) => `f${depth}() { ${x}; }; f${depth}`,
    (x) => `case a in (a) ${x} ;; esac`,
    (x) => `for i in 1; do ${x}; done`,
    (x) => `g${depth}() { ${x}; }; value=$(g${depth}) && [ -z "$value" ]`,
  ]);
  return {
    text: form(grouped(a.text), grouped(b.text), (text) => text),
    reference: form(
      grouped(a.reference),
      grouped(b.reference),
      (text) => `{ ${text} || echo lost >>"$LOG"; }`,
    ),
  };
}

/** The answer of dash, and the parts that it has run. */
function inDash(world: World, { reference }: Guard): { answer: string; log: string } {
  const LOG = world.at('log');
  writeFileSync(LOG, '');
  const { status } = spawnSync('dash', ['-c', reference], { cwd: world.root, env: { LOG } });
  return { answer: status === 0 ? 'ok' : 'would change', log: readFileSync(LOG, 'utf8') };
}

describe('generated guards @ci', () => {
  const world = eachWorld();

  async function compare(count: number, isExact: boolean, failure: RegExp): Promise<void> {
    writeFileSync(world().at('part'), PART, { mode: 0o755 });
    const random = seeded(SEED);
    for (let index = 0; index < count; index++) {
      const guard = generate(random, 3);
      const want = {
        run: sh`:`,
        unless: sh(Object.assign([guard.text], { raw: [guard.text] })),
        cwd: world().root,
      };
      const task = command({ ...want, ...(isExact && { unlessAnswers: [1, 3] }) });
      const { events } = await world().play([task], { strict: 4, check: true });
      const { answer, log } = inDash(world(), guard);
      const seen = events.flatMap((event) => {
        if (event.type === 'warning') return event.text;
        return event.type === 'task' ? event.status : [];
      });
      // Bash hides the code of `$( (a) )`, so such a guard is rejected.
      if (isExact && JSON.stringify(events).includes('unlessAnswers cannot check')) {
        assert.match(
          guard.text,
          /\$\((\{ |\( |for i in 1; do |case a in \(a\) |if |! )*\( \.\/part \d \w+ \)/,
        );
        continue;
      }
      assert.deepEqual(seen, [failure.test(log) ? 'failed' : answer], guard.text);
    }
  }

  for (const [guard, isExact, reason] of [
    ['{ ( ./part 2 loud ); } | ./part 0 loud | cat && true', false, /exit code 2/],
    ['[ -z "$( (cd . && ./part 1 quiet) )" ] && true', true, /which the shell discards/],
    ['[ -z "$( (./part 1 quiet) )" ] && true', true, /unlessAnswers cannot check/],
    ['[ -z "$( (./part 1 quiet) || true)" ] && true', true, /"status":"ok"/],
  ] as const)
    it(`follow the subshell in ${guard}`, async () => {
      writeFileSync(world().at('part'), PART, { mode: 0o755 });
      const unless = sh(Object.assign([guard], { raw: [guard] }));
      const task = command({ run: sh`:`, unless, cwd: world().root, ...(isExact && { unlessAnswers: [1] }) });
      const { events } = await world().play([task], { strict: 4, check: true });
      assert.match(JSON.stringify(events.find(({ type }) => type === 'task')), reason);
    });

  for (const [count, tier] of [
    [20, '@ci'],
    [CASES, '@full'],
  ] as const) {
    it(`answer as dash does, and fail only if one part prints and ends above 1 ${tier}`, () =>
      compare(count, false, /[23] loud/)).timeout(count * 2000);
    it(`fail with unlessAnswers only at another code or a discarded failure ${tier}`, () =>
      compare(count, true, /^2 |lost/m)).timeout(count * 2000);
  }
});
