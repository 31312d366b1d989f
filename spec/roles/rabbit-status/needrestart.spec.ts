import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { askNeedrestart, needrestartNotes } from '../../../roles/rabbit-status/needrestart.ts';
import { inEveryShell } from '../../support/sandbox.ts';

inEveryShell('the note about needrestart', (box) => {
  async function noteWith(configuration: string): Promise<string> {
    writeFileSync(box().path('etc/needrestart/needrestart.conf'), configuration);
    return needrestartNotes(
      new Map([['a', askNeedrestart.parse(await box().run(askNeedrestart.script))]]),
    ).join();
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

  it('disappears with the line that it advises', async () => {
    const [advised = ''] = /\$nrconf.*= 0;/.exec(await noteWith('')) ?? [];
    assert.equal(await noteWith(advised), '');
  });

  it('is absent if needrestart only lists services', async () =>
    assert.equal(await noteWith("$nrconf{restart} = 'l';"), ''));
});
