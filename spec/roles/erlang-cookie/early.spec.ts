import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { secret } from '../../../lib/index.ts';
import { brokerMissing } from '../../../roles/domain/rabbitmq/install/installed.ts';
import { earlyCookie } from '../../../roles/erlang-cookie/cookie.ts';
import { statesOf } from '../../resources.ts';
import { converge, inEveryShell, whats } from '../../support/sandbox.ts';

const NEW = 'NEWCOOKIE0123456789NEWCOOKIE';
const task = earlyCookie({ cookie: secret(NEW) });

inEveryShell('the Erlang cookie before the broker is installed', (box) => {
  const folder = () => box().path('var/lib/rabbitmq');
  const file = () => `${folder()}/.erlang.cookie`;

  beforeEach(() => box().rebase('/var/lib/rabbitmq', '/usr/lib/rabbitmq'));

  it('is needed only if the broker is missing', async () => {
    const missing = async () => brokerMissing.parse(await box().run(brokerMissing.script));
    assert.equal(await missing(), true);
    mkdirSync(box().path('usr/lib/rabbitmq/bin'), { recursive: true });
    assert.equal(await missing(), false);
  });

  it('is needed after an interrupted first installation, but not after an interrupted upgrade', async () => {
    mkdirSync(box().path('usr/lib/rabbitmq/bin'), { recursive: true });
    const missing = async (status: string, isRunning = false) => {
      box().standIn('dpkg-query', `printf %s '${status}'`);
      box().standIn('systemctl', `exit ${isRunning ? 0 : 3}`);
      return brokerMissing.parse(await box().run(brokerMissing.script));
    };
    for (const status of ['unpacked,', 'half-installed,', 'half-configured,'])
      assert.equal(await missing(status), true, status);
    assert.equal(await missing('half-configured,', true), false);
    assert.equal(await missing('half-configured,3.10.8-1'), false);
    assert.equal(await missing('installed,'), false);
  });

  it("is written to the broker's future home folder, readable only by its owner", async () => {
    assert.deepEqual(whats((await converge(box(), task)).changes), ['cookie']);
    assert.equal(readFileSync(file(), 'utf8'), NEW);
    assert.equal(statSync(file()).mode & 0o777, 0o400);
    // The account that the package will create needs access to the folder.
    assert.equal(statSync(folder()).mode & 0o777, 0o755);
    assert.deepEqual(readdirSync(folder()), ['.erlang.cookie']);
  });

  it('gives that folder its SELinux label', async () => {
    for (const name of ['selinuxenabled', 'restorecon']) box().standIn(name);
    await converge(box(), task);
    const [, ...args] =
      box()
        .calls()
        .find(([name]) => name === 'restorecon') ?? [];
    assert.equal(args[0], '-R');
    assert.ok(`${folder()}/`.startsWith(`${args[1]}/`), args[1]);
  });

  it('replaces the cookie of an earlier installation', async () => {
    mkdirSync(folder(), { recursive: true });
    writeFileSync(file(), 'OLDCOOKIE\n');
    await converge(box(), task);
    assert.equal(readFileSync(file(), 'utf8'), NEW);
    assert.deepEqual((await converge(box(), task)).changes, []);
  });

  it('is never shown', () => {
    assert.ok(!`${task.title}${task.probe.script}${JSON.stringify(statesOf(task))}`.includes(NEW));
    const { script } = task.assess({ code: 0, stdout: '', stderr: '' }, []).apply();
    assert.ok(!String(script).includes(NEW));
  });
});
