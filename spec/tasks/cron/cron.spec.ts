import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { cron, secret, sh } from '../../../lib/index.ts';
import { emptyFolder, meetContract, runHere, textCases } from '../../support/local-contract.ts';

describe('cron @ci', () => {
  const root = emptyFolder();
  const file = `${root}/jobs`;
  const job = { name: 'a', schedule: '*/5 1-3 * jan mon,7', run: 'work' };
  const line = '*/5 1-3 * jan mon,7 root work\n';
  const [made, other] = [`#Ansible: a\n${line}`, '#Ansible: b\n@daily root b\n'];
  const foreign = '0 1 * * * root backup\n';
  const set = cron({ ...job, file });

  meetContract(root, [
    ...textCases(file, [
      [
        "takes over Ansible's job, and keeps others (ansible#71213)",
        `#Ansible: a\n#0 1 * * * root old\n${other}`,
        set,
        made + other,
      ],
      ['adopts an equal line (ansible-modules-core#3256)', line + other, set, made + other],
      ['adds the final newline (ansible-modules-core#2316)', made + other.trim(), set, made + other],
      [
        'keeps the line after a marker without a job',
        `#Ansible: a\n${other}`,
        cron({ name: 'a', file, state: 'absent' }),
        other,
      ],
      [
        'sets variables, and disables a job',
        'PATH = /bin\n',
        [
          cron({ ...job, file, disabled: true, user: 'root' }),
          cron({ file, name: 'PATH', value: '/opt' }),
          cron({ file, name: 'MAILTO', value: '' }),
        ],
        `MAILTO=""\nPATH="/opt"\n#Ansible: a\n#${line}`,
      ],
      [
        'escapes each percent sign once',
        undefined,
        cron({ ...job, file, schedule: '@daily', run: sh`date +%F\%T` }),
        '#Ansible: a\n@daily root date +\\\\%%F\\\\%%T\n',
      ],
      [
        'moves a marker that sorting has separated from its job (salt#46406)',
        `#Ansible: a\n${foreign}${line}`,
        set,
        foreign + made,
      ],
      [
        'removes the described job, not the one below its marker',
        `#Ansible: a\n${foreign}${line}`,
        cron({ ...job, file, state: 'absent' }),
        foreign,
      ],
      [
        'refuses if its command stands elsewhere with another schedule',
        `#Ansible: a\n${foreign}@daily root work\n`,
        set,
        /in line 1 may not be above its job/,
      ],
      [
        'refuses a removal among sorted markers',
        `#Ansible: 0\n#Ansible: a\n${foreign}${line}`,
        cron({ name: 'a', file, state: 'absent' }),
        /in line 2 may not be above its job/,
      ],
      [
        'does not double its job below a later marker',
        `#Ansible: a\n#Ansible: b\n${line}@daily root b\n`,
        set,
        /in line 1 may not be above its job/,
      ],
      [
        'puts back a job that somebody has deleted',
        `#Ansible: a\n${other}${foreign}`,
        set,
        made + other + foreign,
      ],
      [
        'changes a schedule beside a twin without a marker',
        `@daily root work\n#Ansible: a\n@reboot root work\n`,
        set,
        `@daily root work\n${made}`,
      ],
      ['needs the user', undefined, cron({ ...job, file, user: 'zznobody' }), /no user zznobody/],
    ]),
    {
      title: 'removes the file with its last job',
      given: sh`printf %s ${made} >${file}`,
      tasks: cron({ name: 'a', file, state: 'absent' }),
      shows: [sh`ls -A ${root}`, ''],
      changes: [`content ${file}`],
    },
  ]);

  it('takes only a missing crontab for an empty one, and hides secrets', () => {
    const task = cron({ ...job, user: 'app', run: secret('work pw-123456') });
    const assessed = (error: string) =>
      task.assess({ code: 0, stdout: '', stderr: `${error}\ncrontab failed` }, []);
    assert.deepEqual(assessed('no crontab for app').changes, [{ what: 'job', to: '***' }]);
    assert.doesNotMatch(String(assessed('no crontab for app').apply().script), /pw-123456/);
    assert.throws(() => assessed('must be privileged to use -u'), /can't read the crontab of app/);
  });

  it('names the job that it replaces or removes, without its arguments', () => {
    const table = Buffer.from('#Ansible: a\n0 1 * * * dump -p pw-123456\n').toString('base64');
    for (const task of [cron(job), cron({ name: 'a', state: 'absent' })])
      assert.equal(
        task.assess({ code: 0, stdout: table, stderr: '' }, []).changes[0]?.from,
        '0 1 * * * dump …',
      );
  });

  it('names the job that it removes from a file', async () => {
    writeFileSync(file, `#Ansible: a\n${foreign}`);
    const { tasks } = await runHere([cron({ name: 'a', file, state: 'absent' })], { check: true });
    assert.equal(tasks[0]?.changes[0]?.from, foreign.trim());
  });

  it('refuses what cron would ignore', () => {
    for (const schedule of [
      '* * * *',
      '@often',
      '60 * * * *',
      '* * 0 * *',
      '*/0 * * * *',
      '* 5-2 * * *',
      '* * * mon *',
    ])
      assert.throws(() => cron({ ...job, schedule }), /schedule '/);
    assert.throws(() => cron({ ...job, file: 'app.cron' }), /cron ignores a file/);
    assert.throws(() => cron({ ...job, run: 'a\nb' }), /single line/);
    assert.throws(() => cron({ ...job, run: '' }), /needs schedule and run/);
    assert.throws(() => cron({ ...job, value: '' }), /either value/);
  });
});
