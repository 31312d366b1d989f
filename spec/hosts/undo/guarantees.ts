import assert from 'node:assert/strict';
import {
  authorizedKey,
  command,
  confirmed,
  cron,
  directory,
  file,
  git,
  line,
  restart,
  secret,
  service,
  sh,
  sysctl,
} from '../../../lib/index.ts';
import { target } from '../support/target.ts';
import { goesBack, KEY, locksOut, loginAs, OK, onTarget, play, playEach, recorded, undo } from './host.ts';

const UNIT = `[Unit]
StartLimitIntervalSec=0
[Service]
ExecStartPre=/bin/sh -c "grep -v broken /etc/zzapp >/run/zzapp"
ExecStart=/bin/sleep 999`;

/** Adds the tests of usual tasks, and of lock-outs that affect only one login. */
export function describeEverydayChanges(): void {
  const { ops, plain } = target;

  it('take back a service, a job, a key and a kernel setting @ci', () =>
    goesBack(
      [
        file(
          {
            path: '/etc/systemd/system/zz.service',
            content: '[Service]\nExecStart=/bin/sleep 999\n[Install]\nWantedBy=multi-user.target\n',
          },
          { notify: restart('zz') },
        ),
        service({ name: 'zz', state: 'started', enabled: true }),
        service({ name: target.cron, state: 'stopped', enabled: false }),
        cron({ name: 'zz', user: plain, schedule: '0 0 * * *', run: 'true' }),
        authorizedKey({ user: plain, key: KEY }),
        sysctl({ name: 'net.ipv4.tcp_fin_timeout', value: 33 }),
      ],
      `systemctl is-active zz ${target.cron}; systemctl is-enabled ${target.cron}; crontab -u ${plain} -l; sysctl net.ipv4.tcp_fin_timeout
cat ~${plain}/.ssh/authorized_keys; ls -A /etc/sysctl.d /etc/systemd/system /etc/systemd/system/multi-user.target.wants`,
    ));

  it('work for a user without root', async () => {
    const options = await loginAs(plain);
    assert.deepEqual(await play([line({ path: `/home/${plain}/.bashrc`, line: 'zz=1' })], options), OK);
    assert.deepEqual(await undo(options), OK);
    await onTarget(`cmp ~${plain}/.bashrc /etc/skel/.bashrc`);
    const keys = authorizedKey({ user: plain, key: KEY, exclusive: true });
    assert.match(
      (await play(confirmed({ within: 300, tasks: [keys] }), options)).said,
      /has reverted the changes: /,
    );
    assert.deepEqual(await play([file({ path: `/home/${plain}/zz`, state: 'absent' })], options), OK);
  });

  it('revert a lock-out by sudoers', () =>
    locksOut({ tasks: [file({ path: `/etc/sudoers.d/${ops}`, state: 'absent' })] }));
  it('revert a lock-out by keys', () =>
    locksOut({ tasks: [authorizedKey({ user: ops, key: KEY, exclusive: true })] }));
}

/** Adds the tests that a real service runs with its restored file. */
export function describeServices(): void {
  describe('load the restored file of a service after', () => {
    before(() =>
      onTarget(
        `echo '${UNIT}' >/etc/systemd/system/zzapp.service; echo old >/etc/zzapp; systemctl start zzapp`,
      ),
    );
    const set = (state: 'started' | 'stopped' | 'restarted') => service({ name: 'zzapp', state });
    const edit = (content: string, options = {}) => file({ path: '/etc/zzapp', content }, options);
    const cases = {
      'a restart task': [edit('new'), set('restarted')],
      'a command': [edit('new'), command({ run: sh`systemctl restart zzapp`, changedWhen: false })],
      'stop, edit and start': [set('stopped'), edit('new'), set('started')],
      'a broken file and a stop': [edit('broken'), set('stopped')],
      'a failed handler': [edit('broken', { notify: restart('zzapp') })],
    };
    for (const [title, tasks] of Object.entries(cases))
      it(title, async () => {
        const { said } = await playEach(tasks);
        assert.notEqual(await onTarget('cat /etc/zzapp'), 'old', said);
        assert.deepEqual(await undo(), { exitCode: 0, said: '' });
        const shown = await onTarget(
          "systemctl is-active zzapp; cat /run/zzapp; find /var/lib/ts-play -path '*/owed/*zzapp*'",
        );
        assert.equal(shown, 'active\nold');
      });
  });
}

/** Adds the tests with files of two users. */
export function describeUsers(): void {
  const { ops, plain } = target;
  describe('with two users', () => {
    beforeEach(() => onTarget(`rm -rf /srv/zz; install -d -o ${plain} -g ${plain} /srv/zz /srv/zz/d`));

    for (const [writer, remover] of [
      [plain, 'root'],
      ['root', plain],
    ] as const)
      it(`keep a private copy of a secret that ${writer} wrote and ${remover} removed`, async () => {
        const token = file({
          path: `/srv/zz/d/${writer}`,
          content: secret('hunter-1'),
          owner: plain,
          group: plain,
        });
        await recorded([token], await loginAs(writer));
        await recorded(
          [directory({ path: '/srv/zz/d', state: 'absent', recurse: true })],
          await loginAs(remover),
        );
        assert.equal(
          await onTarget(`su ${ops} -c 'grep -rls hunter /var/lib/ts-play ~${plain}/.local' || :`),
          '',
        );
        assert.deepEqual(await undo(await loginAs(remover)), { exitCode: 0, said: '' });
        assert.equal(await onTarget(`cat /srv/zz/d/${writer}`), 'hunter-1');
      });

    it("show how to reach root's records with another login", async () => {
      const id = await recorded([file({ path: '/srv/zz/f', content: 'new' })], await loginAs('root'));
      const hints: (string | undefined)[] = [];
      await undo(
        { become: false, onEvent: (event) => void ('error' in event && hints.push(event.error?.next)) },
        { id },
      );
      assert.match(hints.join(), new RegExp(`ts-play undo ${id} -b`));
    });

    for (const way of ['undo', 'confirmed'])
      it(`restore the ACLs of removed directories with ${way}`, async () => {
        await onTarget(
          `cd /srv/zz; mkdir -m 750 d/none 'd/a b'; setfacl -m u:${ops}:rwx,d:u:${ops}:rwx d 'd/a b'`,
        );
        const acls = () => onTarget('cd /srv/zz; getfacl d d/*');
        const before = await acls();
        const remove = directory({ path: '/srv/zz/d', state: 'absent', recurse: true });
        if (way === 'undo') {
          await recorded([remove]);
          await undo();
        } else {
          const failing = file({ path: '/srv/zz/missing/f', content: '' });
          assert.match((await play(confirmed({ tasks: [remove, failing] }))).said, /has reverted/);
        }
        assert.equal(await acls(), before);
      });

    it("restore root's file through its group", async () => {
      await onTarget(`cd /srv/zz; echo old >f; chgrp ${plain} f; chmod 664 f`);
      await recorded([file({ path: '/srv/zz/f', content: 'new' })], await loginAs(plain));
      assert.equal((await undo(await loginAs(plain))).exitCode, 0);
      assert.equal(await onTarget('cd /srv/zz; stat -c %U:%G f; cat f'), `root:${plain}\nold`);
    });

    it("restore another user's clone, which has more untracked files than a record may list", async () => {
      const commit = 'git add .; git -c user.name=t -c user.email=t@example.org commit -qm';
      await onTarget(`su ${plain} -c 'cd /srv/zz/d; git init -q; echo 1 >f; ${commit} 1; git clone -q . ../app; echo 2 >f; ${commit} 2
mkdir ../app/uploads; cd ../app/uploads; seq 10001 | xargs touch'`);
      await recorded([git({ repo: '/srv/zz/d', path: '/srv/zz/app' }, { as: plain })]);
      assert.deepEqual(await undo(), { exitCode: 0, said: '' });
      assert.equal(
        await onTarget(`su ${plain} -c 'cd /srv/zz/app; cat f; git status -s; ls uploads | wc -l'`),
        '1\n?? uploads/\n10001',
      );
    });
  });
}
