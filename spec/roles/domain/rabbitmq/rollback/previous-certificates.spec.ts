import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { file } from '../../../../../lib/index.ts';
import {
  certificatesReloaded,
  keepingCertificates,
  servesTls,
} from '../../../../../roles/domain/rabbitmq/rollback/previous-certificates.ts';
import {
  keepingPrevious,
  unreadTakenBack,
} from '../../../../../roles/domain/rabbitmq/rollback/previous-settings.ts';
import { converge, inEveryShell } from '../../../../support/sandbox.ts';

/** A broker that serves the key in its cache, and fails handshakes with one that is `bad`. */
const BROKER = `case $(cat) in
  *forget_certificates*) cat @ROOT@/key.pem >@ROOT@/cache; echo TSPLAY=ok:END ;;
  *) if grep -q bad @ROOT@/cache; then echo TSPLAY=handshake_failure:END; else echo TSPLAY=ok:END; fi ;;
esac`;

inEveryShell("a broker's new certificate", (box) => {
  const NAMES = ['key.pem', 'certificate.pem'];
  const read = (name: string) => readFileSync(box().path(name), 'utf8');
  const state = () => [...NAMES, 'cache'].map(read).join();
  const start = (content: string) => {
    for (const name of [...NAMES, 'cache']) writeFileSync(box().path(name), content);
  };
  async function renew(content: string, settings?: string) {
    const [paths, conf] = [NAMES.map((name) => box().path(name)), box().path('rabbitmq.conf')];
    const tasks = [
      ...keepingCertificates(
        paths,
        paths.map((path) => file({ path, content })),
      ),
      ...keepingPrevious([conf], settings ? [file({ path: conf, content: settings })] : []),
    ];
    for (const task of tasks) await converge(box(), task);
    return box().run(certificatesReloaded().script, { setE: true });
  }

  beforeEach(() => {
    box().rebase('/var/lib/ts-play/', '/etc/rabbitmq');
    mkdirSync(box().path('var/lib/ts-play'), { recursive: true });
    box().standIn('systemctl', "printf 'ActiveState=active\\nExecMainStartTimestamp=@4000000000\\n'");
    box().standIn('hostname', 'echo mq1');
    box().standIn('erl_call', BROKER);
    start('first');
  });

  it('is replaced by the last one that worked if handshakes fail', async () => {
    assert.equal((await renew('second')).code, 0);
    assert.doesNotMatch(
      readdirSync(box().path('var/lib/ts-play/rabbitmq/previous-settings-v1')).join(),
      /pem/,
    );
    const { code, stderr } = await renew('bad');
    assert.deepEqual([code, state()], [1, 'second,second,second']);
    assert.match(stderr, /\(handshake_failure\), so the broker has its previous files again/);
  });

  it('stays if handshakes failed before, too', async () => {
    start('bad');
    assert.deepEqual([(await renew('bad, but newer')).code, read('cache')], [0, 'bad, but newer']);
  });

  it('goes back with other new settings, at once or when the restart fails', async () => {
    writeFileSync(box().path('rabbitmq.conf'), 'heartbeat = 1');
    assert.equal((await renew('bad', 'heartbeat = 2')).code, 1);
    assert.deepEqual([state(), read('rabbitmq.conf')], ['first,first,first', 'heartbeat = 1']);
    assert.deepEqual([(await renew('second', 'heartbeat = 2')).code, read('cache')], [0, 'second']);
    await converge(box(), unreadTakenBack({ host: 'a' }));
    assert.equal(state(), 'first,first,first');
  });

  it('is left to the restart if it comes with new settings for TLS', async () => {
    assert.deepEqual([(await renew('bad', 'ssl_options.password = x')).code, state()], [0, 'bad,bad,first']);
    const wait = servesTls('a');
    const reason = async () => wait.assess(await box().run(wait.probe.script), []).changes[0]?.what;
    assert.equal(await reason(), undefined);
    writeFileSync(box().path('cache'), 'bad');
    assert.match((await reason()) ?? '', /handshake_failure/);
    await converge(box(), unreadTakenBack({ host: 'a' }));
    assert.equal(state(), 'first,first,first');
  });
});
