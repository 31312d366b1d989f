import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { askUpdates, updateNotes } from '../../../roles/rabbit-status/updates.ts';
import { inEveryShell } from '../../support/sandbox.ts';
import { exclusionFiles } from '../domain/exclusions.ts';

inEveryShell('the note about needrestart', (box) => {
  async function noteWith(configuration: string): Promise<string> {
    writeFileSync(box().path('etc/needrestart/needrestart.conf'), configuration);
    return updateNotes(new Map([['a', askUpdates.parse(await box().run(askUpdates.script))]])).join();
  }

  beforeEach(() => {
    box().rebase('/etc/needrestart');
    mkdirSync(box().path('etc/needrestart'), { recursive: true });
    box().standIn('needrestart');
    box().standIn('perl', 'exec /usr/bin/perl "$@"');
    box().standIn('systemctl', '[ "$3" != epmd ]');
  });

  it('names the running services that are not exempt', async () => {
    assert.match(
      await noteWith('$nrconf{override_rc} = { qr(^hap) => 0 };'),
      /restart rabbitmq-server, keepalived without/,
    );
  });

  it('disappears with the setting that it advises', async () => {
    const [, mode = ''] = /rabbit_automatic_updates: (\w+)/.exec(await noteWith('')) ?? [];
    const files = [...(await exclusionFiles(mode))].filter(([path]) => path.includes('needrestart'));
    assert.equal(await noteWith(files.map(([, content]) => content).join('')), '');
    assert.equal((await exclusionFiles('keep')).size, 0);
  });

  it('is absent if needrestart only lists services', async () =>
    assert.equal(await noteWith("$nrconf{restart} = 'l';"), ''));
});

describe('the packages that unattended-upgrades leaves alone', () => {
  it("are the cluster's, with every part of Erlang", async () => {
    const text = [...(await exclusionFiles('exclude')).values()].join('');
    const patterns = [...text.matchAll(/"([^"]+)";/g)].map(([, pattern]) => new RegExp(`^${pattern}`));
    const cluster = ['rabbitmq-server', 'erlang-base', 'erlang-ssl', 'esl-erlang', 'haproxy', 'keepalived'];
    assert.deepEqual(
      [...cluster, 'openssl', 'haproxyctl'].filter((name) => patterns.some((each) => each.test(name))),
      cluster,
    );
  });
});
