import assert from 'node:assert/strict';
import {
  command,
  confirmed,
  directory,
  file,
  git,
  restart,
  secret,
  service,
  sh,
} from '../../../lib/index.ts';
import { on } from '../support/lab.ts';
import { HOST, loginAs, play, playEach, recorded, undo } from './host.ts';

const UNIT = `[Unit]
StartLimitIntervalSec=0
[Service]
ExecStartPre=/bin/sh -c "grep -v broken /etc/zzapp >/run/zzapp"
ExecStart=/bin/sleep 999`;

/** Adds the tests that a real service runs with its restored file. */
export function describeServices(): void {
  describe('load the restored file of a service after', () => {
    before(() =>
      on(
        HOST,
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
        assert.notEqual(await on(HOST, 'cat /etc/zzapp'), 'old', said);
        assert.deepEqual(await undo(), { exitCode: 0, said: '' });
        const shown = await on(
          HOST,
          "systemctl is-active zzapp; cat /run/zzapp; find /var/lib/ts-play -path '*/owed/*zzapp*'",
        );
        assert.equal(shown, 'active\nold');
      });
  });
}

/** Adds the tests with files of two users. */
export function describeUsers(): void {
  describe('with two users', () => {
    beforeEach(() => on(HOST, 'rm -rf /srv/zz; install -d -o plain -g plain /srv/zz /srv/zz/d'));

    for (const [writer, remover] of [
      ['plain', 'root'],
      ['root', 'plain'],
    ] as const)
      it(`keep a private copy of a secret that ${writer} wrote and ${remover} removed`, async () => {
        const token = file({
          path: `/srv/zz/d/${writer}`,
          content: secret('hunter-1'),
          owner: 'plain',
          group: 'plain',
        });
        await recorded([token], await loginAs(writer));
        await recorded(
          [directory({ path: '/srv/zz/d', state: 'absent', recurse: true })],
          await loginAs(remover),
        );
        assert.equal(await on(HOST, "su ops -c 'grep -rls hunter /var/lib/ts-play ~plain/.local' || :"), '');
        assert.deepEqual(await undo(await loginAs(remover)), { exitCode: 0, said: '' });
        assert.equal(await on(HOST, `cat /srv/zz/d/${writer}`), 'hunter-1');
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
        await on(HOST, "cd /srv/zz; mkdir -m 750 d/none 'd/a b'; setfacl -m u:ops:rwx,d:u:ops:rwx d 'd/a b'");
        const acls = () => on(HOST, 'cd /srv/zz; getfacl d d/*');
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
      await on(HOST, 'cd /srv/zz; echo old >f; chgrp plain f; chmod 664 f');
      await recorded([file({ path: '/srv/zz/f', content: 'new' })], await loginAs('plain'));
      assert.equal((await undo(await loginAs('plain'))).exitCode, 0);
      assert.equal(await on(HOST, 'cd /srv/zz; stat -c %U:%G f; cat f'), 'root:plain\nold');
    });

    it("restore another user's clone, which has more untracked files than a record may list", async () => {
      const commit = 'git add .; git -c user.name=t -c user.email=t@example.org commit -qm';
      await on(
        HOST,
        `su plain -c 'cd /srv/zz/d; git init -q; echo 1 >f; ${commit} 1; git clone -q . ../app; echo 2 >f; ${commit} 2
mkdir ../app/uploads; cd ../app/uploads; seq 10001 | xargs touch'`,
      );
      await recorded([git({ repo: '/srv/zz/d', path: '/srv/zz/app' }, { as: 'plain' })]);
      assert.deepEqual(await undo(), { exitCode: 0, said: '' });
      assert.equal(
        await on(HOST, "su plain -c 'cd /srv/zz/app; cat f; git status -s; ls uploads | wc -l'"),
        '1\n?? uploads/\n10001',
      );
    });
  });
}
