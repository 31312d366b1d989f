import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../support/polling.ts';
import { labWithoutBrokers, scriptsEnded } from './support/cluster.ts';
import { lab, on, type Played, play, tasksWith, troubles } from './support/lab.ts';
import { assertAsPredicted, assertKilled, assertUnchanged, changedTasks } from './support/outcomes.ts';

/** A service that listens on the port in its configuration. A change restarts it, and a task waits for the port. */
const PLAYBOOK = `import { action, definePlaybook, file, packages, restart, service, sh, until } from 'ts-play';

const UNIT = \`[Unit]
StartLimitIntervalSec=0
[Service]
SuccessExitStatus=143
EnvironmentFile=/etc/parrot.conf
ExecStartPre=/bin/sh -c 'test "$PORT" -gt 0'
ExecStart=/usr/bin/socat TCP-LISTEN:\\\${PORT},fork,reuseaddr EXEC:/bin/cat
[Install]
WantedBy=multi-user.target
\`;

export default definePlaybook({
  plays: [{
    name: 'parrot',
    hosts: 'hadoop001',
    tasks: ({ vars: { port, slow } }) => [
      packages({ names: 'socat' }),
      file({ path: '/etc/systemd/system/parrot.service', content: UNIT }, { notify: restart('parrot') }),
      file({ path: '/etc/parrot.conf', content: \`PORT=\${port}\\n\` }, { notify: restart('parrot') }),
      ...(slow ? [action({ title: 'slow', run: sh\`echo begun; sleep 3\` })] : []),
      service({ name: 'parrot', state: 'started', enabled: true }),
      until({
        that: \`port \${port} is open\`,
        probe: sh\`ss -Hltn sport = :\${String(port)}\`,
        holds: ({ stdout }) => stdout !== '' || 'nobody listens',
        within: 60,
      }),
      file({ path: '/etc/parrot.seen', content: \`\${port}\\n\` }),
    ],
  }],
});
`;

const RESTART = 'hadoop001 | tasks | restart parrot';
const CONF = 'hadoop001 | tasks | file /etc/parrot.conf';
const SEEN = 'hadoop001 | tasks | file /etc/parrot.seen';

describe('a handler followed by a wait, on a real host @ci', function () {
  this.timeout('10m');

  let folder: string;
  let file: string;
  before(async () => {
    await labWithoutBrokers(['hadoop001']);
    folder = await mkdtemp(join(tmpdir(), 'ts-play-handlers-'));
    file = join(folder, 'play.ts');
    await writeFile(file, PLAYBOOK);
  });
  after(async () => {
    await rm(folder, { recursive: true, force: true });
    await lab('down');
  });

  /** Runs the playbook with this port. The wait has a time limit, so that a run without the restart fails. */
  const parrot = (port: string | number, ...args: readonly string[]) =>
    play(file, ['-e', `port=${port}`, ...args], { limit: 180_000 });

  /** Kills the run after the configuration is written and before the restart. */
  async function killedAfterChange(port: string | number): Promise<void> {
    await assertKilled(
      play(file, ['-e', `port=${port}`, '-e', 'slow=yes'], {
        limit: 180_000,
        onLine: (line, kill) => {
          if (line.includes('"begun"')) kill('SIGKILL');
        },
      }),
    );
    // Its script continues, and the next run is refused until the script has ended.
    await scriptsEnded(['hadoop001']);
    assert.equal(await on('hadoop001', 'cat /etc/parrot.conf'), `PORT=${port}`);
    assert.match(await on('hadoop001', 'ls /var/lib/ts-play/owed'), /restart%20parrot/);
  }

  const pid = () => on('hadoop001', 'systemctl show -p MainPID --value parrot');
  const failures = () => on('hadoop001', 'journalctl -b -u parrot --no-pager | grep -c "Failed with" || :');
  const ports = () => on('hadoop001', 'ss -Hltnp | awk \'/socat/ { sub(/.*:/, "", $4); print $4 }\'');
  /** The results of the restart, the wait and the task after it, in order. */
  const order = ({ events }: Played) =>
    events.flatMap((event) =>
      event.type === 'task' && /restart|wait|seen/.test(event.task)
        ? [`${event.task.replace(/\d+/, 'N')} ${event.status}`]
        : [],
    );
  const inOrder = ['restart parrot changed', 'wait until port N is open ok', 'file /etc/parrot.seen changed'];

  it('restarts before the wait in the first run, and changes what check mode predicted', async () => {
    const predicted = await parrot(8081, '--check');
    const first = await parrot(8081);
    assert.equal(first.code, 0, troubles(first));
    assert.deepEqual(order(first), inOrder);
    assertAsPredicted(first, predicted);
    assert.equal(await ports(), '8081');
    assert.equal(first.recap.hosts.hadoop001?.changed, tasksWith('changed', first).length);
  });

  it('restarts before the wait when the port changes', async () => {
    const predicted = await parrot(8082, '--check');
    const before = await pid();
    const played = await parrot(8082);
    assert.equal(played.code, 0, troubles(played));
    assert.deepEqual(order(played), inOrder);
    assert.deepEqual(changedTasks(played), [CONF, SEEN, RESTART]);
    assert.deepEqual(changedTasks(predicted), [CONF, SEEN, RESTART]);
    assert.equal(await ports(), '8082');
    assert.notEqual(await pid(), before);
  });

  it('needs one round trip on a converged host', async () => {
    const roundTrips = async () => {
      const played = await parrot(8082);
      assertUnchanged(played);
      return played.recap.hosts.hadoop001?.roundTrips;
    };
    // On a loaded machine the look-ahead may reach its time limit. Its probes then run again.
    await until(roundTrips, (count) => count === 1, 120);
  });

  it('restarts before the wait when the previous run was killed between change and restart', async () => {
    await killedAfterChange(8083);
    assert.equal(await ports(), '8082', 'the old one still runs');
    const predicted = await parrot(8083, '--check');
    assert.deepEqual(changedTasks(predicted), [SEEN, RESTART]);
    const next = await parrot(8083);
    assert.deepEqual(changedTasks(next), [SEEN, RESTART]);
    assert.deepEqual(order(next), inOrder);
    assert.equal(await ports(), '8083');
    assert.equal(await on('hadoop001', 'ls /var/lib/ts-play/owed'), '');
  });

  it('fails with the reason for a broken configuration, and succeeds after it is corrected', async () => {
    const broken = await parrot('none');
    assert.equal(broken.code, 2, troubles(broken));
    assert.deepEqual(tasksWith('failed', broken), [RESTART]);
    const corrected = await parrot(8084);
    assert.equal(corrected.code, 0, troubles(corrected));
    assert.equal(await ports(), '8084');
  });

  it('does not stop the service when a killed run has left a broken configuration @full', async () => {
    await killedAfterChange('none');
    const before = await failures();
    const corrected = await parrot(8085);
    assert.deepEqual(changedTasks(corrected), [CONF, SEEN, RESTART]);
    assert.equal(await ports(), '8085');
    assert.equal(await failures(), before, 'it was not started with the broken one');
  });
});
