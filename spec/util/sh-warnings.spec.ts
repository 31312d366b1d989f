import assert from 'node:assert/strict';
import { inNewScope } from '../../lib/util/run-scope.ts';
import { secret } from '../../lib/util/secrets/secret.ts';
import { quote, type Script } from '../../lib/util/sh.ts';
import { secretArguments } from '../../lib/util/shell/secret-arguments.ts';
import { misquotedScripts } from '../../lib/util/shell/warnings.ts';
import {
  corpus,
  SPECIAL,
  scriptWarnings,
  userSh as sh,
  tagArguments,
  warningsOf,
} from './sh-corpus/judge.ts';

/** Creates scripts in a run that refuses secrets as arguments. */
function refusing(create: () => unknown): void {
  inNewScope(() => {
    secretArguments.ofRun().refuse = (text) => {
      throw new Error(text);
    };
    create();
  });
}

describe('the warnings of sh', () => {
  const warns = (template: string, value = SPECIAL) =>
    warningsOf(() => sh(...tagArguments(template, value))) !== '';

  it('appear for each line of warned.txt, unless the value is a plain word', () => {
    assert.deepEqual(
      corpus('warned').filter((each) => !warns(each) || warns(each, 'word')),
      [],
    );
  });

  it('appear for no other line of the corpus', () => {
    const warned = corpus('warned');
    const others = [...corpus('data'), ...corpus('launchers')].filter((each) => !warned.includes(each));
    assert.deepEqual(
      others.filter((each) => warns(each)),
      [],
    );
    assert.deepEqual(
      corpus('interpreters').filter((each) => warns(each, 'Ann Lee')),
      [],
    );
  });

  it('appear for a script file that is written indirectly', () => {
    for (const command of [
      'install /dev/stdin a.sh',
      'sudo dd of=a.sh',
      'cat >a.sh.tmp',
      'f=a.sh; cat >"$f"',
    ]) {
      const template = `${command} <<E\nA="§"\nE`;
      assert.deepEqual([warns(template), warns(template.replace('.sh', '.ini'))], [true, false], command);
    }
  });

  const password = secret('hunter22');
  const CASES: readonly (readonly [() => Script, RegExp])[] = [
    [() => sh`ssh web sudo ${'app hunter22'}`, /looks like shell code/],
    [() => sh`ssh web app ${'--force --all'}`, /looks like shell code/],
    [() => sh`retry ssh web "rm ${'/tmp/*.log'}"`, /looks like shell code/],
    [() => sh`ssh web app ${quote('a b')}`, /already quoted/],
    [() => sh`sh -c "app "${quote("it's")}`, /already quoted/],
    [() => sh`retry ssh web "app ${quote('a b')}"`, /already quoted/],
    [() => sh`sed "s/A/${'\\/srv'}/"`, /backslashes/],
    [
      () => sh`ssh $EXTRA db psql <<E
select ${'a b'}
E`,
      /assumes that \$EXTRA is the host/,
    ],
    [() => sh`retry ssh web "apt-get install -y ${'curl git'}"`, /looks like shell code/],
    [() => sh`remote() { ssh web "$@"; }; remote app ${'a b'}`, /an argument of remote/],
    [() => sh`as() { su "$1" -c "$2"; }; as app "app ${'a b'}"`, /an argument of as/],
    [() => sh`SSH="ssh -q web"; $SSH "app ${'a b'}"`, /an argument of \$SSH/],
    [() => sh`printf '%s="%s"' A ${'pa$word'} >env.sh`, /stored in a file/],
    [() => sh`echo "0 3 * * * root rm ${'*'}" >/etc/cron.d/app`, /stored in a file/],
  ];
  it('name the cause, the file and the line, but not the value', () => {
    for (const [script, cause] of CASES) {
      const warnings = warningsOf(script);
      assert.match(warnings, cause, String(script));
      assert.match(warnings, /^\/project\/site\.ts:1: .*$/);
      assert.doesNotMatch(warnings, /hunter22/);
    }
  });

  it('become a refusal for a secret as an argument', () => {
    for (const script of [
      () => sh`mysql -p${password}`,
      () => sh`a=$(curl ${['-u', password]})`,
      () => sh`env A=${password} app`,
      () => sh`eval "app ${password}"`,
      () => sh`su -c ${sh`echo ${password}`.quoted()}`,
    ])
      assert.throws(
        () => refusing(script),
        /^Error: \/project\/site\.ts:1: (?!.*hunter22).*with ps/,
        String(script),
      );
  });

  it('stay with a script that was created outside of a run, and reach no other run', () => {
    const { source } = sh`echo "0 3 * * * root rm ${'*'}" >/etc/cron.d/app`;
    assert.match((source && misquotedScripts.found.get(source)) ?? '', /stored in a file/);
    assert.deepEqual(inNewScope(scriptWarnings), []);
  });

  it('do not appear for scripts that follow their advice', () => {
    const scripts = () => [
      sh`ssh web sudo ${sh`app ${'a b'}`}`,
      sh`ssh web sudo ${['app', 'a b']}`,
      sh`ssh "$EXTRA" app ${'a b'}`,
      sh`quiet ssh web ${sh`app ${'a b'}`.quoted()}`,
      sh`v=${'a b'}; open_port ssh tcp "for $v"`,
      sh`c=${sh`app ${'a b'}`.quoted()}; eval "$c"`,
      sh`remote() { ssh web "$@"; }; remote ${sh`app ${'a b'}`.quoted()}`,
      sh`run() { "$@"; }; run app ${'a b'}`,
      sh`APP="sudo app"; $APP ${'a b'}`,
      sh`c=${'app start'}; eval "$c"`,
      sh`echo 'A="${'a b'}"' >/etc/default/app`,
      sh`printf %s ${password} | app; A=${password} app; [ "$a" = ${password} ]`,
      sh`send() { echo "$1" | app; }; send ${password}`,
      sh`app <<E
${password}
E`,
    ];
    refusing(scripts);
    assert.equal(warningsOf(scripts), '');
  });
});
