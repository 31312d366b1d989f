import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { tagArguments, userSh, warningsOf } from './sh-corpus/judge.ts';

const STUBS = 'crontab() { cat; }; tee() { cat; }; psql() { cat; }; app() { echo "$*"; }';
const document = (command: string, text: string) => `${command} <<E\n${text}\nE`;

describe('the text that a program receives from sh', () => {
  const CASES: readonly (readonly [template: string, value: string, expected: string])[] = [
    ['echo "§ backup" | crontab -', '*/5 3 * * mon', '*/5 3 * * mon backup'],
    ['echo "§" | crontab -', '0 3 * * * backup', '0 3 * * * backup'],
    [document('crontab -', '0 § * * * rm §'), '*', "0 * * * * rm '*'"],
    ['echo "0 3 * * * § now" | crontab -', '*', "0 3 * * * '*' now"],
    ['echo "@daily § now" | crontab -', '*', "@daily '*' now"],
    ['echo "§ root backup" | tee /etc/cron.d/app', '0 3 * * *', '0 3 * * * root backup'],
    [document('tee env.sh', `A="§" B='§'`), 'My Shop', `A="My Shop" B='My Shop'`],
    [document('tee env.sh', 'A="§"'), '$b', `A=""'$b'""`],
    [document('tee env.sh', 'A="\\$B§"'), 'a b', `A="$B"'a b'""`],
    [document('tee env.sh', '# §'), 'one\ntwo', '# one two'],
    [`printf '%s="%s"' A § | tee env.sh`, 'My Shop', 'A="My Shop"'],
    ['app --type ssh --name web --title "§"', 'My Shop', '--type ssh --name web --title My Shop'],
    [document('psql', "-- Users\nselect '§'"), 'a!', "-- Users\nselect 'a!'"],
    [document('psql', "GRANT EXECUTE ON f TO a; select '§'"), 'a!', "GRANT EXECUTE ON f TO a; select 'a!'"],
    [document('psql', "ALTER SYSTEM SET a = '§'"), 'pa$word!', "ALTER SYSTEM SET a = 'pa$word!'"],
  ];
  for (const [template, value, expected] of CASES)
    it(`is ${JSON.stringify(expected)}, without a warning`, () => {
      let script = '';
      const warnings = warningsOf(() => {
        script = userSh(...tagArguments(template, value)).reveal();
      });
      const output = execFileSync('sh', ['-c', `${STUBS}\n${script}`], { encoding: 'utf8' });
      assert.deepEqual([output.trimEnd(), warnings], [expected, '']);
    });

  it('is rejected in a server setting that a shell runs', () => {
    const template = document('psql', "ALTER SYSTEM SET archive_command = 'app §'");
    assert.throws(() => userSh(...tagArguments(template, 'pa$word!')), /program text of psql/);
  });
});
