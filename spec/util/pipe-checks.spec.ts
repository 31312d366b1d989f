import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { secret, sh } from '../../lib/index.ts';
import { checkingPipes } from '../../lib/model/user-pipes.ts';
import { withPipeChecks } from '../../lib/util/shell/pipe-checks.ts';
import { inEveryShell } from '../support/sandbox.ts';

const FUNCTIONS = `bad() { return 3; }
yes() { while echo y; do :; done; }
catches() { trap '' PIPE; while echo y 2>/dev/null; do :; done; return 23; }
`;

/** Scripts that must behave as they do without checks. */
const CORRECT = String.raw`yes | head -n 2
yes | true; echo after
x=$(yes | tr y n | head -n 1); echo "$x"
if yes | head -n 1; then echo then; fi
catches | head -n 1
catches | cat | head -n 1
catches | grep -q y
echo 'a\tb' | cat; echo -n c | cat
echo a | grep b | wc -l
echo a | grep b
echo a | bad
echo a | { read -r x; echo "$x" >&2; } | cat
if { echo down; bad; } | grep -q down; then echo then; fi
{ echo down; bad; } | grep down >/dev/null && echo and
! bad | grep -q x
until echo x | grep x; do exit 9; done
{ bad || true; } | cat
bad | cat || true
bad || echo "code $?" | cat
f() { echo "$@" | tr a b; return 0; }; f a 'a  a'
x=1; echo 2 | read -r x; echo "$x"
IFS=:; set -f; echo a:b | cat
trap 'echo trap' EXIT; echo a | cat; { trap 'echo inner' EXIT; echo b; } | cat
exec 9>nine 8>eight; { echo a >&9; echo b >&8; } | cat; cat nine eight
case a in a|b) echo a | cat ;; (c | d) ;; esac | cat
x=$(case a in a|b) echo a | cat;; esac); echo "$x"
for x in a b; do echo "$x"; done | while read -r x; do echo "$x" | cat; done | sort -r
if true; then echo a; elif false; then :; else :; fi 2>&1 | (cat)|cat>|out;cat out
echo 'a | b' "c | d" e\|f | cat # g | h
echo "$(echo "$(echo a | cat)" | cat)" $((1 | 2)) | cat
echo done fi } | cat
((echo a; echo b) | sort -r) | cat
echo "n=$(echo a | grep b | wc -l) $(yes | head -n 1) $(echo a | grep b)"
echo "$({ bad || true; } | cat) $(bad | cat || true)"
x=$(bad | cat) || true; echo after
echo a | grep b && echo and; echo after
has() { bad | grep -q x; }; if has; then echo then; fi; has || echo or
f() { bad | cat && :; }; g() { f; }; g || true; if A=1 g; then :; fi; { f || true; } | cat
f() { bad | cat; }; try() { "$@" || true; }; try f; echo after
f() { echo "$?" | cat; }; bad || f || true
bad || (echo "$?"; echo a | cat) && echo and
sh -c 'echo "$0" '\''a  b'\'' | tr a c' name; sh -ec "echo 'a' | cat"
sh -c 'echo a | grep b' && echo and; echo after
f() { sh -c '(exit 3) | cat'; }; f 2>/dev/null || true; echo after
exec sh -c 'echo "$0"; exit 4' "$(echo a | cat)"; echo after
if sh -c '{ echo down; exit 3; } | grep -q down'; then echo then; fi
sh -c '(exit 3) | cat' || true; echo sh -c 'a | b'
flock lock -c 'yes=y; echo $yes | tr y n'; flock lock --command "echo \"\$0\" a | wc -w"
x=a; sh -c "echo $(echo $x | cat) '|'"; if sh -c "echo $x | grep -q a"; then echo then; fi
echo a | { (sleep 0) >/dev/null 2>&1 & }
echo a | sh -c 'echo $$ >pid' & job=$!; wait; kill -0 $$; [ "$job" = "$(cat pid)" ]`
  .split('\n')
  .concat(
    'x=`echo a | tr a b`; echo "$x" "`echo c | cat`"',
    'cat <<END | tr a b\na | $(echo a | cat)\nEND\necho after',
    "cat <<'END' |\n) a | b\nEND\n  tr a c",
    'x=$(cat <<END | tr a b\na\nEND\n); echo "$x"',
    'echo a | cat - /dev/fd/3 3<<END >out\nb\nEND\nsort out | head -n 1 | wc -l',
    'echo "`sh -c \'echo a | cat\'`"',
    "cat <<END\n\\$(bad | cat)\nEND\ncat <<'END'\n$(bad | cat)\nEND",
    "sh -s a <<'END' | cat\necho \"$1\" '\\$b' | tr a c\nEND\necho after",
    'sh <<-END\n\tx=a; cat <<E | tr a b\n\t\\$x\n\tE\n\tEND',
    'x=a; sh <<END\necho $x $(echo b | cat)\nEND',
    "sh -c cat <<'END'\nbad | cat\nEND",
    'echo a \\\n  | # comment\n\n  cat',
  );

/** Scripts in which the first part fails with 3. */
const FAILING = `bad | cat
bad | cat | head -n 1
bad | yes | head -n 1
{ echo a; bad; } | head -n 1
{ bad; echo ignored; } | cat
bad 2>/dev/null | cat 2>/dev/null
bad | grep x
{ echo x; bad; } | grep -q x
x=$(bad | cat)
x="a $(bad | cat)"
f() { bad | cat; }; f
if true; then for x in a; do case a in a) bad | cat ;; esac; done; fi
true && bad | cat
(bad | cat) | cat
bad | cat & wait $!`.split('\n');

/** Scripts in which the shell discards the exit code of the failed pipeline, or `set -e` ignores it. */
const LOST = `echo "rows=$(bad | wc -l)" >f
export V=$(bad | cat)
f() { local v=$(bad | cat); echo ignored; }; f
for f in a $(bad | cat); do echo ignored; done
case $(bad | cat) in *) echo ignored ;; esac
x=$(bad | cat) y=$(true) || true
x=$(bad | cat) true || true
if [ "$(bad | wc -l)" = 0 ]; then echo ignored; fi
f() { bad | cat; }; echo "$(f)" || true
(: "$(bad | cat)"; echo ignored)
echo a | while read -r x; do : "$(bad | cat)"; echo ignored; done
bad | cat >new && echo ignored
x=$(bad | cat) && echo ignored
f() { bad | cat; echo ignored; }; f && echo ignored
f() { bad | cat; }; f || true; f && echo ignored; echo "$?"
(bad | cat; echo ignored) && echo ignored
set +e; bad | cat && echo ignored
bad | cat & wait
sh -c '(exit 3) | cat'
sh -c 'x=$( (exit 3) | cat); echo ignored'
sh -ec '(exit 3) | cat' && echo ignored
: "$(sh -c '(exit 3) | cat')"
f() { sh -c '(exit 3) | cat'; }; f && echo ignored
exec true "$(bad | cat)"
env A=1 sh -c "(exit 3) | cat; echo ignored"
sh -c '(exit 3) | tr '\\''a'\\'' b && echo ignored; echo ignored'
flock lock -c '(exit 3) | cat'
f() { flock -w 5 lock -c '(exit 3) | cat'; }; f && echo ignored
flock lock sh -c "x=3; (exit \\$x) | cat"
su - app -c '(exit 3) | cat; echo ignored'
su --command='(exit 3) | cat'
runuser app -c '(exit 3) | cat'
sg staff -c '(exit 3) | cat'`
  .split('\n')
  .concat(
    "bash <<'END'\n(exit 3) | cat\necho ignored\nEND",
    'sh <<-END && echo ignored\n\tx=3; (exit \\$x) | cat\n\tEND',
    "cat <<'END' | sh\n(exit 3) | cat\nEND",
    "sudo -iu app <<'END'\n(exit 3) | cat\nEND",
  )
  .concat('cat >f <<END\nn=$(bad | wc -l)\nEND', 'cat >f <<END || true\n`bad | wc -l`\nEND');

/** Commands that pass a pipeline to a shell in which it can't be checked. */
const REFUSED = `sh -c "echo $x | cat"
flock lock -c "echo $x | cat"
su -s /usr/bin/fish app -c 'a | b'
zsh -c 'a | b'
sudo -iu app sh -c 'a | b'
sh -c 'zsh -c "a | b"' || true`
  .split('\n')
  .concat('bash <<END\necho $x | cat\nEND');

inEveryShell('the checks of pipelines @ci', (box) => {
  beforeEach(() => {
    for (const name of ['timeout', 'flock', 'bash'])
      symlinkSync(`/usr/bin/${name}`, box().path(`.sandbox/tools/${name}`));
    for (const name of ['su', 'runuser', 'sg'])
      box().standIn(name, `for last; do :; done; exec sh -c "\${last#--command=}"`);
    box().standIn('sudo', 'exec sh');
  });
  const run = (code: string) => box().run(sh`eval ${FUNCTIONS + code}`, { setE: true });

  for (const code of CORRECT)
    it(`do not change ${JSON.stringify(code)}`, async () => {
      assert.doesNotMatch(withPipeChecks(code), /set -o pipefail/);
      assert.deepEqual(await run(withPipeChecks(code)), await run(code));
    });

  for (const code of FAILING)
    it(`fail ${code}`, async () => {
      const reply = await run(withPipeChecks(`${code}\necho next`));
      assert.equal(reply.code, 3);
      assert.doesNotMatch(reply.stdout, /next|ignored/);
      assert.match(
        reply.stderr,
        /^ts-play: part 1 of a pipeline (?:\(\w+\) )?failed with exit code 3; .* \|\| true; }$/m,
      );
    });

  for (const code of LOST)
    it(`end the script at ${JSON.stringify(code)}`, async () => {
      for (const rest of ['', '\necho next']) {
        const reply = await run(withPipeChecks(`trap 'echo tidy' EXIT; ${code}${rest}`));
        assert.notEqual(reply.code, 0);
        assert.match(reply.stdout, /^\n?tidy$/);
        assert.match(reply.stderr, /^ts-play: part 1 of a pipeline (?:\(\w+\) )?failed with exit code 3;/);
      }
    });

  for (const code of REFUSED)
    it(`refuse ${JSON.stringify(code)}`, async () => {
      const reply = await run(withPipeChecks(`x=a; echo begun; ${code}`));
      assert.deepEqual([reply.code, reply.stdout], [2, '']);
      assert.match(reply.stderr, /the script was not run.*bash -o pipefail -c.*option as/);
    });

  it('refuse a script for a login shell that is zsh', async () => {
    const reply = await run(withPipeChecks("ZSH_VERSION=5.9 su app -c 'echo a | cat'"));
    assert.deepEqual([reply.code, reply.stdout], [2, '']);
  });

  it('give no name to a part that is a group', async () => {
    assert.equal(
      (await run(withPipeChecks('{ bad; echo end; } | cat'))).stderr,
      'ts-play: part 1 of a pipeline failed with exit code 3; if that is expected, write it as { ... || true; }',
    );
  });

  it('leave the failure to a script that reads its code', async () => {
    for (const code of ['set +e; bad | cat', 'set +e; (set -e; bad | cat)', 'bad | cat & wait $! ||'])
      assert.equal((await run(withPipeChecks(`${code}\necho "code $?"`))).stdout, 'code 3');
  });

  it('name the part, and fail at an error of grep', async () => {
    const { code, stderr } = await run(withPipeChecks('true | grep -s x missing | wc -l'));
    assert.equal(code, 2);
    assert.match(stderr, /part 2 of a pipeline \(grep\)/);
  });

  it('make a condition false, without a message', async () => {
    const reply = await run(withPipeChecks('if bad | cat; then echo then; fi; bad | cat || echo "or $?"'));
    assert.deepEqual(reply, { code: 0, stdout: 'or 3', stderr: '' });
  });

  it('do not wait for a process that a part leaves behind', async () => {
    const code = `f() { n=0; until [ -e stop ] || [ $((n += 1)) = 100 ]; do sleep 0.1; done; : >late; }
echo a | { f >/dev/null 2>&1 & }; [ ! -e late ]; : >stop`;
    assert.equal((await run(withPipeChecks(code))).code, 0);
  });

  it('keep the values in a script for sh -c', async () => {
    const script = checkingPipes(sh`sh -c 'printf %s ${"it's $a"} | tr s S | grep -F ${"'S $"}'`);
    assert.match(String(script), /ts_play_pipe/);
    assert.equal((await box().run(script)).stdout, "it'S $a");
  });

  it('keep a secret in a script for su', async () => {
    const script = checkingPipes(sh`su app -c 'printf %s ${secret("it's | $a")} | tr s S'`);
    assert.match(String(script), /ts_play_pipe/);
    assert.equal((await box().run(script)).stdout, "it'S | $a");
  });

  it('keep secrets hidden', async () => {
    const script = checkingPipes(sh`printf %s ${secret("it's | secret")} | cat | tr s S`);
    assert.doesNotMatch(String(script), /secret/);
    assert.equal((await box().run(script)).stdout, "it'S | Secret");
  });
});

describe('the checks of pipelines @ci', () => {
  it('leave a script without a pipeline as it is', () => {
    for (const code of ["grep -E 'a|b' x || :", 'case $x in a|b) ;; esac', "x=('a|b')", 'a >|b'])
      assert.equal(withPipeChecks(code), code);
  });

  it('leave a script as it is that sets pipefail, runs in the background or is for ssh or eval', () => {
    for (const code of [
      'sudo -i bash -o pipefail -c "a $x | b"',
      'su app -c "set -euo pipefail; a $x | b"',
      'bash <<END\nset -o pipefail\na $x | b\nEND',
      'nohup sh -c "a $x | b" &',
      'ssh web "a $x | b"; eval "a $x | b"',
      "ssh web sh <<'END'\na | b\nEND",
    ])
      assert.equal(withPipeChecks(code), code);
  });

  it('use pipefail for the syntax of bash, and refuse the script in a shell without it', () => {
    const code = withPipeChecks('echo begun\ncat <(true); false | cat');
    const inBash = spawnSync('bash', ['-c', code], { encoding: 'utf8' });
    assert.deepEqual([inBash.status, inBash.stdout], [1, 'begun\n']);
    const without = spawnSync('bash', ['-c', `set() { return 2; }\n${code}`], { encoding: 'utf8' });
    assert.deepEqual([without.status, without.stdout], [2, '']);
    assert.match(without.stderr, /the script was not run/);
  });
});
