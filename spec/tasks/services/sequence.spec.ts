import assert from 'node:assert/strict';
import { action, file, service, sh } from '../../../lib/index.ts';
import { eachStandInHost, statusesOf, times } from '../stand-in-host.ts';

const UNITS = '/usr/lib/systemd/system';

/** Like systemd, it shows a changed link only after a reload. The file of a unit names the target that wants it. */
const systemctl = `verb= units= properties= reloads=1
while [ $# != 0 ]; do
  case $1 in -p) properties=$2; shift ;; --no-reload) reloads= ;; -*) ;; *) [ -z "$verb" ] && verb=$1 || units="$units $1" ;; esac
  shift
done
echo "$verb$units" >>../calls
reload() { echo reload >>log; echo *.enabled >known; }
[ "$verb" != daemon-reload ] || reload
gap=
for unit in $units; do
  load=not-found active=inactive file=disabled
  [ ! -e .${UNITS}/$unit ] || load=loaded
  [ ! -e $unit.active ] || active=active
  case $verb in
    show)
      read -r known <known; case " $known " in *" $unit.enabled "*) file=enabled ;; esac
      printf "$gap"; gap='\\n'
      for row in Id=$unit LoadState=$load ActiveState=$active UnitFileState=$file Type=notify; do
        case ,$properties, in *,\${row%=*},*) echo $row ;; esac
      done ;;
    is-active) echo $active ;;
    is-enabled) [ -e $unit.enabled ] && echo enabled || echo disabled ;;
    start) echo "start $unit" >>log; [ -e $unit.dies ] || : >$unit.active; [ ! -e $unit.starts ] || : >"$(cat $unit.starts).active" ;;
    stop) rm -f $unit.active ;;
    enable)
      : >$unit.enabled; echo "Created symlink /etc/$(sed -n s/WantedBy=//p .${UNITS}/$unit).wants/$unit" >&2
      [ -z "$reloads" ] || reload ;;
    disable) rm -f $unit.enabled; [ -z "$reloads" ] || reload ;;
  esac
done`;

describe('adjacent services @ci', () => {
  const world = eachStandInHost({ systemctl }, [UNITS, '/etc/systemd/system']);
  const content = '[Install]\nWantedBy=multi-user.target\n';
  const up = (i: number) => service({ name: `u${i}`, state: 'started', enabled: true });
  const log = () => world().sh('cat log').replaceAll('.service', '').split('\n').join(', ');
  const install = (count: number) =>
    world().sh(times(count, (i) => `printf '${content}' >.${UNITS}/u${i}.service`).join('\n'));
  beforeEach(() => world().sh(': >known'));

  it('share a round trip and a reload, and can be undone', async () => {
    install(4);
    const played = await world().change(times(4, up));
    assert.equal(statusesOf(played), 'changed changed changed changed');
    assert.equal(log(), 'start u0, start u1, start u2, reload, start u3');
    assert.equal(played.roundTrips, 2);
    assert.equal(world().sh('grep -c ^is-active ../calls'), '2', 'the record reads all units at once');
    assert.equal((await world().undo()).exitCode, 0);
    assert.equal(world().sh('ls'), 'etc\nknown\nlog\nusr');
  });

  it('also do so between their unit files', async () => {
    const played = await world().change(
      times(3, (i) => [file({ path: `${UNITS}/u${i}.service`, content }), up(i)]).flat(),
    );
    assert.equal(log(), 'start u0, start u1, reload, start u2');
    assert.equal(played.roundTrips, 2);
  });

  it('stop at one that dies, and reload systemd', async () => {
    install(4);
    world().sh(': >u1.service.dies');
    const played = await world().play(times(4, up));
    assert.equal(statusesOf(played), 'changed failed skipped skipped');
    assert.equal(log(), 'start u0, start u1, reload');
    assert.equal(world().sh('cat known'), 'u0.service.enabled u1.service.enabled');
  });

  it('reload at once for a link that a later start may follow, and before a script', async () => {
    install(3);
    world().sh(`echo WantedBy=app.target >.${UNITS}/u0.service`);
    await world().change([
      up(0),
      up(1),
      action({ title: 'script', run: sh`echo script >>${world().at('log')}` }),
      up(2),
    ]);
    assert.equal(log(), 'reload, start u0, reload, start u1, script, reload, start u2');
  });

  it('do not start a unit that an earlier one has started', async () => {
    install(2);
    world().sh('echo u1.service >u0.service.starts');
    const played = await world().change(times(2, (i) => service({ name: `u${i}`, state: 'started' })));
    assert.equal(statusesOf(played), 'changed ok');
    assert.equal(log(), 'start u0');
  });
});
