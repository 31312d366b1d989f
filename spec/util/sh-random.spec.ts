// Random scripts whose output is known by construction, judged by dash and bash. TS_PLAY_SH_CASES=20000 SEED=7 runs more.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { quote, sh } from '../../lib/util/sh.ts';

const CASES = Number(process.env['TS_PLAY_SH_CASES'] ?? 400);
const HOLE = '\0';
const PIECES = [
  "'",
  '"',
  '\\',
  '$',
  '`',
  ' ',
  '\n',
  '\t',
  ...'a b 2 E E # * ? ( ) { } [ ; & < ! ~ é $x $(exit) \\n'.split(' '),
];

/** Code with holes, and the text that it stands for or prints. */
type Made = readonly [code: string, text: string];

class Maker {
  readonly values: string[] = [];
  /** Whether the script has a place that no quoting can make safe for every value. */
  mayRefuse = false;
  #state: number;

  constructor(seed: number) {
    this.#state = seed;
  }

  /** A command that prints a text in brackets. */
  command(depth: number): Made {
    const inner = () => this.command(depth - 1);
    const print = () => this.#around('printf [%s] ', this.#word(depth), '', '[', ']');
    return this.#one(
      depth,
      [print],
      [
        print,
        () => this.#join(inner(), ['\n', ''], inner()),
        () => this.#join(['# it\'s "`$( ', ''], [this.#value()[0], ''], ['\n', ''], inner()),
        () =>
          this.#around(
            this.#pick([
              ': case a in b\n',
              ": \\\" \\' a#'\"' $#\n",
              ': $((1 << (2)))\n',
              ": <<-'Q'\n'\"$(\n\tQ\n",
            ]),
            inner(),
            '',
          ),
        () => this.#around(`case a in ${this.#pick(['', '('])}a) `, inner(), '\n;; esac'),
        () => this.#around('( ', inner(), '\n)'),
        () => {
          const [hole, text] = this.#value();
          this.values.push(text, `${text}x`);
          return [
            `case ${hole} in ${HOLE}) printf [y];; *) printf [n];; esac; case a in ${HOLE}) printf [n];; esac`,
            '[y]',
          ];
        },
        () => this.#document(depth),
        () => this.#nested(depth),
      ],
    );
  }

  #document(depth: number): Made {
    const [dash, mark] = [this.#pick(['', '-']), this.#pick(['', '', "'"])];
    const isLiteral = mark !== '';
    this.mayRefuse ||= isLiteral;
    const line = () =>
      isLiteral
        ? this.#around(this.#pick(['', '$x\'"']), this.#value(), '', undefined)
        : this.#text(depth, 'document');
    const [code, text] = this.#join(['[\n', '[\n'], line(), ['\n]', '\n]']);
    // A document within another one needs its own delimiter.
    const end = depth === 3 ? 'E' : `E${depth}`;
    return [`printf %s "$(cat <<${dash}${mark}${end}${mark}\n${code}\n${end}\n)"`, text];
  }

  /** Code for another shell. */
  #nested(depth: number): Made {
    const runner = this.#pick(['eval', '"$SHELL" -c']);
    const [code, text] = this.command(Math.min(depth - 1, 1));
    if (!code.includes("'")) return [`${runner} '${code}'`, text];
    return [`${runner} "${code.replaceAll(/["\\$`]/g, '\\$&')}"`, text];
  }

  #word(depth: number): Made {
    return this.#one(
      depth,
      [
        () => this.#value(),
        () => this.#around("'", this.#value(), "'"),
        () => this.#around('"', this.#text(depth, 'quotes'), '"'),
      ],
      [
        () => this.#join(this.#word(depth - 1), this.#word(depth - 1)),
        () => this.#around('$x', this.#value(), '', 'X'),
        () => this.#around(this.#pick(['\x24{none:-', '\x24{x+']), this.#word(depth - 1), "}''"),
        () => this.#around('"', this.#text(depth, 'quotes'), '"'),
      ],
    );
  }

  /** What stands in double quotes or in a here-document. */
  #text(depth: number, place: 'quotes' | 'document'): Made {
    const substitution = () => {
      this.mayRefuse ||= place === 'document';
      return this.command(depth - 1);
    };
    return this.#one(
      depth,
      [
        () => this.#value(),
        () => this.#around('$x', this.#value(), '', 'X'),
        () => this.#around("'\\$", this.#value(), '', "'$"),
      ],
      [
        () => this.#join(this.#text(depth - 1, place), ['.', '.'], this.#text(depth - 1, place)),
        () => this.#around('$( ', substitution(), '\n)'),
        () => {
          const [code, text] = substitution();
          return [`\`${code.replaceAll(place === 'quotes' ? /["\\`]/g : /[\\`]/g, '\\$&')}\``, text];
        },
        () => {
          this.mayRefuse ||= place === 'document';
          const mark = this.#pick(['', '"']);
          return this.#around(`\x24{none:-${mark}`, this.#value(), `${mark}}`);
        },
        () => {
          this.mayRefuse ||= place === 'document';
          const [hole, text] = this.#value();
          return [`\x24{x#${hole}}`, 'X'.slice(text === 'X' ? 1 : 0)];
        },
      ],
    );
  }

  #value(): Made {
    const text = Array.from({ length: this.#pick([0, 1, 1, 2, 3, 5]) }, () => this.#pick(PIECES)).join('');
    this.values.push(text);
    return [HOLE, text];
  }

  /** @param start what the opening code prints; undefined if it stands for itself */
  #around(
    open: string,
    [code, text]: Made,
    close: string,
    ...[start, end = '']: readonly (string | undefined)[]
  ): Made {
    return [open + code + close, (start ?? (open.startsWith("$x'") ? open : '')) + text + end];
  }

  #join(...all: readonly Made[]): Made {
    return [all.map(([code]) => code).join(''), all.map(([, text]) => text).join('')];
  }

  #one(depth: number, simple: readonly (() => Made)[], deep: readonly (() => Made)[]): Made {
    return this.#pick(depth > 0 ? [...simple, ...deep] : simple)();
  }

  #pick<T>(all: readonly T[]): T {
    this.#state = (Math.imul(this.#state, 1664525) + 1013904223) >>> 0;
    return all[Math.floor((this.#state / 2 ** 32) * all.length)] as T;
  }
}

function shortest(cases: readonly { readonly code: string }[]): string {
  const some = cases.toSorted((a, b) => a.code.length - b.code.length).slice(0, 8);
  return [`${cases.length} cases, such as:`, ...some.map((each) => JSON.stringify(each))].join('\n');
}

describe('random scripts of sh @ci', function () {
  this.timeout(60_000 + 100 * CASES);
  const cases = Array.from({ length: CASES }, (_, index) => {
    const maker = new Maker(Math.imul(Number(process.env['SEED'] ?? 1) * 100_003 + index, 2654435761));
    const [code, text] = maker.command(3);
    return { code, text, values: maker.values, mayRefuse: maker.mayRefuse };
  });
  const scriptOf = ({ code, values }: Pick<(typeof cases)[number], 'code' | 'values'>) => {
    const literals = code.split(HOLE);
    const raw = literals.map((each) => each.replaceAll('`', '\\`').replaceAll('\x24{', '\\\x24{'));
    try {
      return sh(Object.assign(literals, { raw }), ...values).reveal();
    } catch (thrown) {
      assert.match(String(thrown), /can't be quoted/);
      return undefined;
    }
  };

  it('are refused only for a here-document that would end or change', () => {
    const refused = cases.filter((each) => scriptOf(each) === undefined);
    const needless = refused.filter(({ mayRefuse }) => !mayRefuse);
    assert.equal(needless.length, 0, shortest(needless));
    assert.ok(refused.length < CASES / 20, `${refused.length} were refused`);
  });

  for (const shell of ['dash', 'bash'])
    it(`give ${shell} exactly their values`, () => {
      const made = cases.flatMap((each) => {
        const script = scriptOf(each);
        return script === undefined ? [] : [{ ...each, script }];
      });
      const input = made.map(({ script }) => `(eval ${quote(script)}) </dev/null; printf '\\0'\n`).join('');
      const env = { PATH: process.env['PATH'], SHELL: shell, x: 'X' };
      const printed = spawnSync(shell, { input, env, cwd: '/proc', encoding: 'utf8' }).stdout.split('\0');
      const wrong = made
        .map((each, index) => ({ ...each, printed: printed[index] }))
        .filter((each) => each.printed !== each.text);
      assert.equal(wrong.length, 0, shortest(wrong));
    });
});
