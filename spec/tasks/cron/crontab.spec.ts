import assert from 'node:assert/strict';
import { cron, sh } from '../../../lib/index.ts';
import { eachStandInHost, statusesOf, times } from '../stand-in-host.ts';

const crontab = `user=own; [ "$1" != -u ] || { user=$2; shift 2; }
case $1 in
  -l) cat $user.tab ;;
  -r) rm $user.tab ;;
  *) [ ! -e $user.denied ] || { echo denied >&2; exit 1; }; echo $user >>log; cat >$user.tab ;;
esac`;
const id = 'case $* in -un) echo me ;; -u) echo 0 ;; *gone) exit 1 ;; esac';

describe('adjacent jobs of crontabs @ci', () => {
  const world = eachStandInHost({ crontab, id });
  const job = (name: string | number, user?: string) => ({
    name: `j${name}`,
    schedule: '@daily',
    run: `r${name}`,
    user,
  });

  it('share one write, keep their handlers, and can be undone', async () => {
    world().sh("printf '#Ansible: j1\\n@daily r1\\n' >own.tab");
    const notify = (i: number) => ({ name: `h${i}`, script: sh`echo ${`h${i}`} >>${world().at('log')}` });
    const played = await world().change(times(50, (i) => cron(job(i), { notify: i < 3 && notify(i) })));
    assert.match(statusesOf(played), /^changed ok (?:changed ){49}ok changed$/);
    assert.equal(world().sh('cat log; grep -c @daily own.tab'), 'own\nh0\nh2\n50');
    assert.ok(played.roundTrips <= 4, `${played.roundTrips} round trips`);
    await world().undo();
    assert.equal(world().sh('cat own.tab'), '#Ansible: j1\n@daily r1');
  });

  it('share a round trip if their users alternate', async () => {
    const played = await world().change(times(6, (i) => cron(job(i, `u${i % 2}`))));
    assert.equal(world().sh('grep -ho r. u0.tab u1.tab | xargs'), 'r0 r2 r4 r1 r3 r5');
    assert.ok(played.roundTrips <= 3, `${played.roundTrips} round trips`);
  });

  it('share the write of a file', async () => {
    world().sh(': >jobs');
    const played = await world().change(times(20, (i) => cron({ ...job(i), file: world().at('jobs') })));
    assert.equal(world().sh('grep -c @daily jobs'), '20');
    assert.equal(played.roundTrips, 2);
  });

  it('stop at a table that is rejected', async () => {
    world().sh(': >u2.denied');
    const played = await world().play(times(4, (i) => cron(job(i, `u${i}`))));
    assert.equal(statusesOf(played), 'changed changed failed skipped');
    assert.equal(world().sh('cat log'), 'u0\nu1');
  });

  it('fail without their user, although the last one is a removal', async () => {
    const variable = { name: 'A', value: 'a', user: 'gone' };
    const played = await world().play([
      cron(job(0, 'gone')),
      cron(variable),
      cron({ name: 'j1', user: 'gone', state: 'absent' }),
    ]);
    assert.match(played.said, /has no user gone/);
  });
});
