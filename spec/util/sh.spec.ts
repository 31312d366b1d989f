import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { inspect } from 'node:util';
import { secret } from '../../lib/util/secrets/secret.ts';
import { type Interpolated, lines, quote, Script, sh } from '../../lib/util/sh.ts';
import { HOSTILE } from '../support/sandbox.ts';

const outputOf = (script: Script) =>
  spawnSync('/bin/sh', ['-s'], { input: script.reveal(), encoding: 'utf8' }).stdout;

describe('sh', () => {
  it('quotes every value, so that a shell sees exactly that value', () => {
    for (const value of HOSTILE) {
      assert.equal(outputOf(sh`printf '%s' ${value}`), value);
      assert.equal(outputOf(sh`printf '%s' a${value}b`), `a${value}b`);
      assert.equal(outputOf(sh`printf '%s' ${secret(value)}`), value);
    }
    assert.equal(outputOf(sh`printf '[%s]' ${''} ${0} ${-1.5}`), '[][0][-1.5]');
  });

  /** Each prints its value between brackets. */
  const PLACES: Readonly<Record<string, (value: Interpolated) => Script>> = {
    'double quotes': (v) => sh`printf %s "[${v}]"`,
    'single quotes': (v) => sh`printf %s '[${v}]'`,
    'quotes behind a variable': (v) => sh`a=[; printf %s "$a${v}]"`,
    'quotes of their own': (v) => sh`printf '[%s]' "${v}"`,
    'a substitution in quotes': (v) => sh`printf %s "$(printf '[%s]' ${v})"`,
    'quotes in a substitution': (v) => sh`printf %s "$( (printf %s "[${v}]") )"`,
    'a case in a substitution': (v) => sh`printf %s "$(case a in a) printf '[%s]' ${v} ;; esac)"`,
    'quotes behind a substitution': (v) => sh`printf %s "$(case a in (a) : $((1 << 2)) ;; esac)[${v}]"`,
    'a default': (v) => sh`a=\${none:-${v}}; printf '[%s]' "$a"`,
    'quotes in a default': (v) => sh`a=\${none:-"${v}"}; printf '[%s]' "$a"`,
    'a pattern in quotes': (v) => sh`a=${v}[${v}]; printf %s "\${a#${v}}"`,
    'the line after a comment': (v) => sh`# it's ${v}
printf '[%s]' ${v}`,
    'the line after here-documents': (v) => sh`: <<A <<-'B'
it's
A
"$(
	B
printf '[%s]' ${v}`,
    'the word after escaped quotes': (v) => sh`: \" \' "\"" a#'"' $# "\${#}"; printf '[%s]' ${v}`,
    'double quotes for another shell': (v) => sh`sh -ec "printf [%s] ${v}"`,
    'single quotes for another shell': (v) => sh`/bin/sh -c 'printf [%s] ${v}'`,
    'quotes in quotes for another shell': (v) => sh`sh -c "printf %s \"[${v}]\""`,
    'the first word for another shell': (v) => sh`eval "a=${v}"; printf '[%s]' "$a"`,
    'a later argument of eval': (v) => sh`eval printf '[%s]' "${v}"`,
    'the command of ssh': (v) => sh`ssh() { shift 4; sh -c "$*"; }; ssh -q -p 22 host printf [%s] "${v}"`,
    'a quoted list as the command of ssh': (v) =>
      sh`ssh() { shift; sh -c "$*"; }; ssh host ${sh`${['printf', '[%s]']} ${v}`.quoted()}`,
    'a shell after an option of screen': (v) =>
      sh`screen() { shift 3; "$@"; }; screen -S app -dm sh -c "printf [%s] ${v}"`,
    'an option of ssh': (v) => sh`ssh() { printf '[%s]' "$2"; }; ssh -i "${v}" host`,
    'a sentence that is only shown': (v) => sh`printf %.0s%s "a ${v}" "[${v}]"`,
    'a sentence for a text file': (v) => sh`{ printf %.0s%s "a ${v}" "[${v}]" >/dev/stdout; } | cat`,
    'a sentence in a variable': (v) => sh`a="x y[${v}]"; printf %s "\${a#x y}"`,
    'a sentence for another program': (v) => sh`app() { printf %s "\${2#x y}"; }; app --title "x y[${v}]"`,
    'the code for a shell that a value names': (v) => sh`${'sh'} -c "printf [%s] ${v}"`,
    'the code for a shell that a script names': (v) => sh`${sh`env ${'A=b c'} sh -c`} "printf [%s] ${v}"`,
    'the command of ssh after a list of options': (v) =>
      sh`ssh() { shift 3; sh -c "$*"; }; ssh ${['-o', 'A b']} ${[]} host printf [%s] ${v}`,
    'the host of ssh after a list of options': (v) =>
      sh`ssh() { printf '[%s]' "$3"; }; ssh ${['-p', 22]} "${v}" uptime`,
    'a script without quotes for another shell': (v) => sh`eval ${sh`printf [%s] ${v}`}`,
    'a script in a here-document': (v) => sh`eval "$(cat <<E
${sh`printf [%s] ${v}`}
E
)"`,
    'a trap': (v) => sh`trap 'printf %s "[${v}]"' EXIT`,
    'a text that is piped to a shell': (v) => sh`printf %s "printf [%s] ${v}" | sh`,
    'a script in quotes': (v) => sh`printf %s "${sh`[${sh`${v}`}]`}"`,
    'a substitution of a script in quotes': (v) => sh`printf %s "${sh`$(printf [%s] ${v})`}"`,
    'lines for another shell': (v) => sh`sh -c '${lines(sh`: ${v}`, sh`printf [%s] ${v}`)}'`,
  };
  for (const [place, script] of Object.entries(PLACES))
    it(`keeps a value in ${place}`, () => {
      for (const value of [...HOSTILE, '']) assert.equal(outputOf(script(value)), `[${value}]`);
      const hidden = script(secret('a"b\'c $d'));
      assert.equal(outputOf(hidden), '[a"b\'c $d]');
      assert.doesNotMatch(String(hidden), /\$d/);
    });

  it('keeps a value of one line in a here-document for another shell', () => {
    for (const value of HOSTILE.filter((each) => !each.includes('\n'))) {
      const script = sh`sh <<A
printf %s ${value}
A
sh -s <<'B'
printf %s ${value}
B`;
      assert.equal(outputOf(script), value + value);
    }
  });

  it('refuses a value that would be code, and takes a plain word there', () => {
    const places: readonly (readonly [(value: string) => Script, string, string])[] = [
      [(v) => sh`psql -c "select '${v}'"`, "it's", 'the program text of psql'],
      [(v) => sh`psql -c "select ${v}"`, 'a b', 'the program text of psql'],
      [(v) => sh`${'/opt/my env/python3.11'} -c "print('${v}')"`, "it's", 'the program text of python'],
      [(v) => sh`echo $((1 + ${v}))`, '$(id)', 'arithmetic'],
      [(v) => sh`echo "\${a:${v}}"`, '$(id)', 'a parameter expansion'],
      [(v) => sh`sh -c "echo \\${v}"`, 'a b', 'an escape'],
      [
        (v) => sh`sh <<'E'
echo ${v}
E`,
        'a\nE\nid',
        'a here-document',
      ],
    ];
    for (const [script, value, place] of places) {
      assert.throws(
        () => script(value),
        (error: Error) => error.message.includes(`can't be quoted in ${place}, after`),
        String(script),
      );
      assert.match(script('12').reveal(), /12/);
    }
  });

  it('keeps a value in a script that a here-document writes, and words in a string of another language', () => {
    const written = sh`cat <<'E' | tee /dev/null
#!/bin/sh
printf [%s] ${"it's"}
E`;
    assert.equal(spawnSync('/bin/sh', { input: outputOf(written), encoding: 'utf8' }).stdout, "[it's]");
    assert.equal(outputOf(sh`awk 'BEGIN { print "${'a b'}" }'`), 'a b\n');
  });

  it('rejects only the characters that are special at their place in a program text', () => {
    const url = 'https://example.org/?lang=en';
    const places: readonly (readonly [(value: string) => Script, readonly string[], readonly string[]])[] = [
      [(v) => sh`echo A | sed "s|A|${v}|"`, [url, 'it\'s "$a" (*) [b];'], ['a|b', 'a&b', 'a\\1', 'a\nb']],
      [(v) => sh`echo A | sed '/B/d; s|C|D|g; 1s/[^/]/${v}/'`, ['a|b#'], [url]],
      [(v) => sh`echo ${v} | sed -n "\|${v}|p"`, [url, 'pa$word (a)'], ['a*', '[a]', 'a$']],
      [(v) => sh`echo ${v} | sed -En "/${v}/p"`, ["it's!"], ['a?', '(a)']],
      [(v) => sh`echo A | sed "/A/c ${v}"`, ['a&b; c/d'], ['a\np']],
      [(v) => sh`echo A | sed "s/A/echo ${v}/e"`, ['a b'], ['a;b']],
      [(v) => sh`echo ${v} | awk "/${v}/"`, ["it's a#b"], ['a?', 'a/ {']],
      [(v) => sh`awk 'BEGIN { print "${v}" }'`, [url, "it's $1"], ['a"b', 'a\\n']],
      [(v) => sh`awk 'BEGIN { system("echo ${v}") }'`, ['a b'], ['a;b']],
      [(v) => sh`perl -le 'print"${v}"'`, [url], ['$a', '@{[1]}']],
    ];
    for (const [script, accepted, rejected] of places) {
      for (const value of accepted) assert.equal(outputOf(script(value)), `${value}\n`);
      for (const value of rejected) assert.throws(() => script(value), /in the program text/, value);
    }
  });

  it('quotes a value in a script file whose name is a value', () => {
    const written = sh`tee() { cat; }; tee ${'/etc/profile.d/app.sh'} <<E
printf %s "${'pa$word$(echo ran)'}"
E`;
    assert.equal(outputOf(sh`sh -c ${outputOf(written)}`), 'pa$word$(echo ran)');
  });

  it('runs a value that is the whole script', () => {
    assert.equal(outputOf(sh`ssh() { sh -c "$2"; }; ssh $OPTIONS web ${'echo a'}`), 'a\n');
    assert.equal(outputOf(sh`retry() { sh -c "$3"; }; retry ssh web ${'echo a'}`), 'a\n');
    assert.equal(outputOf(sh`sh -c ${'echo a; echo b'}`), 'a\nb\n');
  });

  it('follows the command word of each call of one template', () => {
    const call = (command: string) => outputOf(sh`${command} echo "${'a  b'}"`);
    assert.deepEqual(['eval', 'env', 'eval'].map(call), ['a  b\n', 'a  b\n', 'a  b\n']);
  });

  it('keeps a plain value apart from the code around it, unless it completes a name', () => {
    assert.equal(outputOf(sh`a=1; printf %s "$a${'b'}" $a${2}; echo ${2}>/dev/stdout | cat`), '1b122\n');
    assert.equal(outputOf(sh`a${1}=x a_1=y; printf %s $a${1} $a_${1}`), 'xy');
  });

  it('refuses what is no text, with the remedy', () => {
    assert.throws(() => sh`a ${{} as never}`, /not object: convert it/);
    assert.throws(() => sh`a ${[null] as never}`, /not null: write a default/);
    assert.throws(() => sh`a ${Promise.resolve() as never}`, /not promise: await it/);
    assert.throws(() => sh('a' as never), /no parentheses/);
  });

  it("takes bash's shift for no here-document", () => {
    const script = sh`(( a = 1 << 2 ))
echo ${'a b'}`;
    assert.match(script.reveal(), /echo 'a b'$/);
  });

  it('turns a list into several words, and an empty list into none', () => {
    assert.equal(outputOf(sh`printf '[%s]' ${HOSTILE}`), HOSTILE.map((value) => `[${value}]`).join(''));
    assert.equal(sh`a ${[]} b`.reveal(), 'a  b');
    assert.equal(sh`a ${['x y', 2, secret('z')]}`.toString(), "a 'x y' 2 ***");
  });

  it('inserts a script unchanged', () => {
    assert.equal(sh`a; ${sh`b ${"it's"}`}; c`.reveal(), "a; b 'it'\\''s'; c");
    assert.equal(lines(sh`a`, undefined, false, sh`b`).reveal(), 'a\nb');
    assert.equal(Script.lines([]).reveal(), '');
  });

  it('keeps the escapes of the shell', () => {
    assert.equal(
      sh`printf '\n\t\\'; echo "\$x" \`date\` \${y}`.reveal(),
      'printf \'\\n\\t\\\\\'; echo "\\$x" `date` \x24{y}',
    );
  });

  it('can be quoted several times', () => {
    let script = sh`printf '%s' ${"it's"} ${secret('a\'b"c')}`;
    for (let i = 0; i < 4; i += 1) script = sh`eval ${script.quoted()}`;
    assert.equal(outputOf(script), "it'sa'b\"c");
    assert.doesNotMatch(script.toString(), /a'|b"c/);
  });

  it('shows no secret when it is converted to text', () => {
    const script = sh`login ${secret('hunter22')} ${[secret('hunter33')]}`;
    for (const text of [
      String(script),
      JSON.stringify({ script }),
      inspect({ script }),
      `${sh`${script}`}`,
    ]) {
      assert.doesNotMatch(text, /hunter/);
      assert.match(text, /login \*\*\* \*\*\*/);
    }
    assert.equal(script.reveal(), 'login hunter22 hunter33');
  });

  it('returns its secrets unquoted', () => {
    const script = sh`eval ${sh`login ${secret("it's")}`.quoted()}`;
    assert.deepEqual(
      script.secrets.map((each) => each.reveal()),
      ["it's"],
    );
  });

  it('does not quote plain words', () => {
    assert.equal(quote('/etc/ssh/sshd_config.d/10-x@y%z=1,2:3+4'), '/etc/ssh/sshd_config.d/10-x@y%z=1,2:3+4');
    assert.equal(quote(''), "''");
    assert.equal(quote('~'), "'~'");
  });
});
