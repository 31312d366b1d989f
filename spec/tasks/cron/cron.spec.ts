import assert from 'node:assert/strict';
import { cron, secret, sh } from '../../../lib/index.ts';
import { emptyFolder, meetContract, textCases } from '../../support/local-contract.ts';

describe('cron', () => {
  const root = emptyFolder();
  const file = `${root}/jobs`;
  const job = { name: 'a', schedule: '*/5 1-3 * jan mon,7', run: 'work' };
  const line = '*/5 1-3 * jan mon,7 root work\n';
  const [made, other] = [`#Ansible: a\n${line}`, '#Ansible: b\n@daily root b\n'];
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
