import assert from 'node:assert/strict';
import {
  action,
  archive,
  authorizedKey,
  confirmed,
  directory,
  download,
  file,
  git,
  http,
  line,
  pip,
  service,
  sh,
  tree,
  user,
  waitForPort,
} from '../../../lib/index.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { publicKey } from '../../support/local-contract.ts';
import { accountOf, block, play as playAsRoot, reset } from '../pruning/box.ts';
import { lab, on } from '../support/lab.ts';
import { PREPARE, ROOT, SERVER } from '../tasks/world.ts';
import { describeServices } from '../undo/guarantees.ts';
import { HOST, isOpen, locksOut, loginAs, play, recorded, SSHD, sshd, undo } from '../undo/host.ts';
import { describeAccounts } from './accounts.ts';
import { CASES, keepsContracts } from './contracts.ts';
import { openMinimalHost, removePrograms, withPrograms } from './minimal-host.ts';

const OK = { exitCode: 0, said: '' };
const script = (run: ReturnType<typeof sh>) => action({ title: 'script', run });
/** Cases of other programs, which are among those of the basic task types. */
const NEEDS_MORE = /^(?:archive|download)|plain password/;

describe('a host with only the listed programs @full', function () {
  this.timeout('15m');
  before(async () => {
    await lab('down');
    await lab('up', '--hosts', '1', '--profile', `${packageRoot}/spec/hosts/tasks/tasks.profile.yml`);
    await on(HOST, PREPARE.reveal());
    await removePrograms();
  });
  after(() => lab('down'));

  describeAccounts(' @ci');

  describe('names the package before any change', () => {
    const to = `${ROOT}/new`;
    const refusals = Object.entries({
      tar: archive({ source: { onHost: '/etc/hostname' }, to }),
      'curl or wget': download({ source: { url: SERVER }, to }),
      curl: http({ url: SERVER }),
      git: git({ repo: SERVER, path: to }),
      python3: pip({ names: ['zz'], virtualenv: to }),
      'bash or nc': waitForPort({ port: 22 }),
      'perl or python3': user({ name: 'zzu', password: 'chosen-1' }),
      runuser: service({ name: 'zz', scope: 'user', user: 'plain', state: 'started' }),
    }).map(([name, tasks]) => ({
      title: `for ${name}`,
      tasks,
      refused: new RegExp(`the host has no ${name}: add packages`),
    }));
    keepsContracts([refusals, sh`:`], openMinimalHost);
  });

  describe('undo', () => {
    it('restores files, and keeps the inode of one whose mode alone has changed', async () => {
      await on(HOST, 'mkdir -p /srv/zz/d; cd /srv/zz; echo a >a; echo b >b; echo c >d/c');
      const state = () => on(HOST, 'cd /srv/zz; find . -printf "%p %m\\n" | sort; grep -r . | sort; ls -i a');
      const before = await state();
      await recorded([
        file({ path: '/srv/zz/a', content: 'a\n', mode: '0600' }),
        line({ path: '/srv/zz/b', line: 'more' }),
        directory({ path: '/srv/zz/d', state: 'absent', recurse: true }),
        tree({ source: `${packageRoot}/spec/hosts/undo`, path: '/srv/zz/tree' }),
      ]);
      assert.deepEqual([await undo(), await state()], [OK, before]);
    });

    describeServices();
  });

  describe('protections', () => {
    beforeEach(() => on(HOST, 'systemctl reset-failed ssh'));
    after(() => on(HOST, 'rm -rf /var/tmp/ts-play-replaced.*'));

    it('warn if find is missing', async () => {
      await on(HOST, 'mv /usr/bin/find /usr/bin/zzfind');
      const { said } = await play([file({ path: '/root/zzfind', content: '' })]);
      await on(HOST, 'mv /usr/bin/zzfind /usr/bin/find');
      assert.match(said, /the host has no find, .* install findutils/);
    });

    it('revert a lockout in confirmed, and replace no file whose content is the same', async () => {
      const state = () => on(HOST, 'stat -c %i:%a /root/zzsame');
      await on(HOST, 'echo a >/root/zzsame');
      const before = await state();
      const same = file({ path: '/root/zzsame', content: 'a\n', mode: '0600' });
      await locksOut({ tasks: [same, sshd('AllowUsers nobody')] });
      assert.equal(await state(), before);
    });

    it('revert an interrupted confirmed without root', async () => {
      const [path, stop] = ['/home/plain/zz', new AbortController()];
      const notify = { name: 'wait', script: sh`echo waiting; sleep 3` };
      await play(confirmed({ within: 10, tasks: [file({ path, content: 'x' }, { notify })] }), {
        ...(await loginAs('plain')),
        signal: stop.signal,
        onEvent: ({ type }) => void (type === 'output' && stop.abort()),
      });
      // An interruption ends the process group of the running change, so the timer needs its own.
      const stat = await on(HOST, "cat /proc/$(cat $(find ~plain/.local -path '*/confirm-*/pid'))/stat");
      const [pid, , , parent, group] = stat.split(' ');
      assert.ok(group === pid || group === parent, stat);
      await on(HOST, `test -e ${path} && timeout 60 sh -c 'while [ -e ${path} ]; do sleep 1; done'`);
    });

    it('restore the keys that a script has deleted, and name them', async () => {
      const { said } = await play([script(sh`rm -r ~ops/.ssh`)]);
      assert.match(said, /were rolled back.*valid again in \/home\/ops\/.ssh\/authorized_keys/s);
      await isOpen();
    });

    it('restore the configuration that sshd had loaded, and keep the replaced one', async () => {
      const { said } = await play([script(sh`echo AllowUsers nobody >${SSHD}; systemctl restart ssh`)]);
      assert.match(said, /were rolled back/);
      const replaced = /replaced files are in (\S+)/.exec(said)?.[1];
      assert.equal(
        await on(HOST, `stat -c %a ${replaced}; cat ${replaced}${SSHD}`),
        '700\nAllowUsers nobody',
      );
      await isOpen();
    });

    describe('with the tar archive of an earlier release', () => {
      withPrograms('tar');
      it('restore the configuration that sshd had loaded', async () => {
        await on(
          HOST,
          `rm -r /run/ts-play-login.2; mkdir /run/ts-play-login.1; sleep 1; cd /
tar -cf /run/ts-play-login.1/sshd etc/ssh/sshd_config etc/ssh/sshd_config.d; echo AllowUsers nobody >${SSHD}`,
        );
        const { said } = await play([service({ name: 'ssh', state: 'restarted' })]);
        assert.match(said, /were rolled back/);
        await isOpen();
      });
    });

    it('say that a copy is missing', async () => {
      await on(HOST, 'cp -a ~ops/.ssh /run/zz-ssh');
      const { said } = await play([script(sh`rm -r ~ops/.ssh /run/ts-play-login.2`)]);
      await on(HOST, 'mv /run/zz-ssh ~ops/.ssh');
      assert.match(said, /could not be restored.*no copy of \/home\/ops\/.ssh\/authorized_keys/s);
    });

    it('restore the keys that a task has replaced', async () => {
      const keys = authorizedKey({ user: 'ops', key: publicKey(1), exclusive: true });
      assert.match((await play([keys])).said, /were rolled back/);
      await isOpen();
    });

    it('keep a second run off the host', async () => {
      let second: ReturnType<typeof play> | undefined;
      const waits = script(
        sh`echo waiting; timeout 60 sh -c 'until rm /run/zz-go 2>/dev/null; do sleep 0.1; done'`,
      );
      await play([waits], {
        onEvent({ type }) {
          if (type === 'output')
            second ??= play([script(sh`touch /run/zz-second`)]).finally(() => on(HOST, 'touch /run/zz-go'));
        },
      });
      assert.notEqual((await second)?.exitCode ?? 0, 0);
      await on(HOST, '! test -e /run/zz-second');
    });

    it('keep an account that has a process, unless pruned has force', async () => {
      await playAsRoot(block('team', ['zza', 'zzb'], accountOf));
      await on(HOST, 'chroot --userspec=zzb / sleep 999 >/dev/null 2>&1 &');
      assert.match((await playAsRoot(block('team', ['zza'], accountOf))).said, /zzb still has processes/);
      await playAsRoot(block('team', ['zza'], accountOf, { force: true }));
      assert.equal(await on(HOST, 'getent passwd zzb || echo gone'), 'gone');
      await reset();
    });
  });

  describe('task types', () => {
    for (const [cases, clean] of [CASES.files, CASES.system, CASES.services, CASES.settings])
      keepsContracts([cases.filter(({ title }) => !NEEDS_MORE.test(title)), clean], openMinimalHost);
  });

  describe('task types with the programs that they name', () => {
    withPrograms('curl tar gzip unzip git git-upload-pack ssh ssh-keygen python3 perl bash');
    for (const [cases, clean] of [CASES.files, CASES.system])
      keepsContracts([cases.filter(({ title }) => NEEDS_MORE.test(title)), clean], openMinimalHost);
    for (const cases of [CASES.transfers, CASES.applications]) keepsContracts(cases, openMinimalHost);
  });

  describe('packages with the programs of apt and dpkg', () => {
    withPrograms(
      'apt-get apt-cache apt-config apt-mark dpkg dpkg-query dpkg-deb dpkg-split tar diff ldconfig start-stop-daemon',
    );
    keepsContracts(CASES.packages, openMinimalHost);
  });
});
