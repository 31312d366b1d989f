import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { Pending } from '../../../lib/model/task.ts';
import { file } from '../../../lib/tasks/files/file.ts';
import { type ServiceWant, service } from '../../../lib/tasks/services/service.ts';
import { resourcesOf, statesOf } from '../../resources.ts';
import { askJointly, sameVerdicts } from '../../support/joint.ts';
import { applyOnce, converge, inEveryShell, look, type Sandbox } from '../../support/sandbox.ts';

const ACTIVE = {
  LoadState: 'loaded',
  ActiveState: 'active',
  SubState: 'running',
  UnitFileState: 'enabled',
  NeedDaemonReload: 'no',
  Type: 'notify',
  RemainAfterExit: 'no',
};
type Answer = Partial<typeof ACTIVE & { Install: string; FragmentPath: string }>;
const MISSING: Answer = {
  LoadState: 'not-found',
  ActiveState: 'inactive',
  SubState: 'dead',
  UnitFileState: '',
};

function assess(want: Omit<ServiceWant, 'name'>, answer: Answer = {}, pending: readonly Pending[] = []) {
  const stdout = Object.entries({ ...ACTIVE, ...answer })
    .map(([key, value]) => `${key}=${value}`)
    .join('\n');
  return service({ name: 'web', ...want }).assess({ code: 0, stdout, stderr: '' }, pending);
}
const changes = (...args: Parameters<typeof assess>) =>
  assess(...args).changes.map(({ what, from, to }) => `${what}: ${from} → ${to}`);
const up = { state: 'started', enabled: true } as const;

describe('service', () => {
  it('compares running and enabled', () => {
    assert.deepEqual(changes(up), []);
    assert.deepEqual(changes(up, { ActiveState: 'reloading' }), []);
    for (const [ActiveState, SubState] of [
      ['inactive', 'dead'],
      ['failed', 'failed'],
      ['activating', 'auto-restart'],
      ['deactivating', 'stop'],
    ] as const) {
      const from = ActiveState === SubState ? ActiveState : `${ActiveState} (${SubState})`;
      assert.deepEqual(changes(up, { ActiveState, SubState }), [`running: ${from} → started`]);
    }
    for (const UnitFileState of ['disabled', 'enabled-runtime', 'linked']) {
      assert.deepEqual(changes(up, { UnitFileState }), [`enabled: ${UnitFileState} → enabled`]);
    }
    for (const UnitFileState of ['static', 'indirect', 'generated', 'alias']) {
      assert.deepEqual(changes(up, { UnitFileState, FragmentPath: '/lib/systemd/system/web.service' }), []);
    }
  });

  it('rejects an own unit that would run now, but not after a reboot', () => {
    const own = { UnitFileState: 'static', FragmentPath: '/etc/systemd/system/web.service' };
    for (const answer of [own, { ...MISSING, Install: 'no' }])
      assert.throws(() => changes(up, answer), /has no \[Install\] section.*WantedBy=multi-user\.target/);
    assert.deepEqual(changes({ state: 'started' }, own), []);
    assert.deepEqual(changes({ enabled: true }, own), []);
  });

  it('compares stopped and disabled', () => {
    const down = { state: 'stopped', enabled: false } as const;
    assert.deepEqual(
      changes(down),
      ['running: active (running) → stopped', 'enabled: enabled → disabled'].reverse(),
    );
    for (const ActiveState of ['inactive', 'failed']) {
      assert.deepEqual(changes(down, { ActiveState, UnitFileState: 'disabled' }), []);
    }
    assert.deepEqual(changes(down, MISSING), [], 'a missing unit is stopped and disabled');
    assert.throws(() => changes({ enabled: false }, { UnitFileState: 'generated' }), /is generated/);
  });

  it('predicts from what an earlier task would have made of the unit', () => {
    const done = (want: Omit<ServiceWant, 'name'>): readonly Pending[] => {
      const { title, resources } = service({ name: 'web', ...want });
      return [{ task: title, resources }];
    };
    const stopped = { ActiveState: 'inactive', SubState: 'dead', UnitFileState: 'disabled' };
    const masked = { ...stopped, LoadState: 'masked', UnitFileState: 'masked' };
    assert.deepEqual(changes({ state: 'stopped' }, stopped, done(up)), [
      'running: active (running) → stopped',
    ]);
    assert.deepEqual(changes(up, masked, done({ masked: false, enabled: true })), [
      'running: inactive (dead) → started',
    ]);
    assert.throws(() => changes(up, {}, done({ masked: true })), /is masked/);
  });

  it('makes a mask last that ends with the next boot', () => {
    assert.deepEqual(changes({ masked: true }, { LoadState: 'masked', UnitFileState: 'masked-runtime' }), [
      'masked: until the next boot → true',
    ]);
  });

  it('reloads systemd for a changed or new unit file', () => {
    assert.deepEqual(changes(up, { NeedDaemonReload: 'yes' }), ['unit file: not read → read']);
    assert.deepEqual(changes(up, { ...MISSING, Install: 'yes' }), [
      'unit file: not read → read',
      'enabled: disabled → enabled',
      'running: inactive (dead) → started',
    ]);
  });

  it('needs the unit, or an earlier task that creates it', () => {
    for (const want of [{ state: 'started' }, { enabled: true }, { state: 'restarted' }] as const) {
      assert.throws(() => changes(want, MISSING), /no unit web\.service/);
    }
    const other = [{ task: 'f', resources: resourcesOf({ 'file /etc/systemd/system/web2.service': 'x' }) }];
    assert.throws(() => changes(up, MISSING, other), /no unit/);
    const unit = [{ task: 'f', resources: resourcesOf({ 'file /etc/systemd/system/web.service': 'x' }) }];
    assert.deepEqual(changes(up, MISSING, unit), [
      'enabled: absent → enabled',
      'running: inactive (dead) → started',
    ]);
    const template = [
      { task: 'f', resources: resourcesOf({ 'file /usr/lib/systemd/system/web@.service': 'x' }) },
    ];
    const instance = service({ name: 'web@one', state: 'started' });
    const stdout = 'LoadState=not-found\nActiveState=inactive';
    assert.equal(instance.assess({ code: 0, stdout, stderr: '' }, template).changes.length, 1);
  });

  it('knows from a pending unit file whether systemd can enable the unit', () => {
    const path = '/etc/systemd/system/web.service';
    const written = (content: string) => {
      const { title, assess } = file({ path, content });
      const resources = assess({ code: 0, stdout: 'absent', stderr: '' }, []).leaves?.();
      return [{ task: title, resources }];
    };
    const without = written('[Service]\nExecStart=/bin/true\n');
    const withSection = written('[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n');
    const enabled = (answer: Answer, pending: readonly Pending[]) =>
      changes({ enabled: true }, answer, pending).filter((change) => change.startsWith('enabled'));
    assert.deepEqual(enabled(MISSING, without), []);
    assert.deepEqual(enabled({ UnitFileState: 'disabled' }, without), []);
    assert.deepEqual(enabled(MISSING, withSection), ['enabled: disabled → enabled']);
    assert.deepEqual(enabled({ UnitFileState: 'static' }, withSection), ['enabled: disabled → enabled']);
    assert.deepEqual(enabled({ ...MISSING, Install: 'no' }, []), []);
    const changed = { UnitFileState: 'static', NeedDaemonReload: 'yes', Install: 'yes' };
    assert.deepEqual(enabled(changed, []), ['enabled: disabled → enabled']);
  });

  it('predicts the reload for a pending unit file or drop-in', () => {
    for (const path of ['/etc/systemd/system/web.service', '/etc/systemd/system/web.service.d/limits.conf']) {
      const pending = [{ task: 'f', resources: resourcesOf({ [`file ${path}`]: 'x' }) }];
      assert.deepEqual(changes(up, {}, pending), ['unit file: not read → read']);
    }
  });

  it('masks, unmasks, and refuses to start a masked unit', () => {
    const masked = {
      LoadState: 'masked',
      UnitFileState: 'masked',
      ActiveState: 'inactive',
      SubState: 'dead',
    };
    assert.deepEqual(changes({ masked: true }, masked), []);
    assert.deepEqual(changes({ masked: true, state: 'stopped' }), [
      'masked: false → true',
      'running: active (running) → stopped',
    ]);
    assert.throws(() => changes(up, masked), /is masked/);
    assert.deepEqual(changes({ masked: false, state: 'started' }, masked), [
      'masked: true → false',
      'running: inactive (dead) → started',
    ]);
    assert.throws(() => service({ name: 'web', masked: true, state: 'started' }), /masked and also started/);
  });

  it('restarts and reloads in every run', () => {
    for (const state of ['restarted', 'reloaded'] as const) {
      assert.deepEqual(changes({ state }), [`${state}: active (running) → ${state}`]);
      assert.ok(service({ name: 'web', state }).always);
    }
    assert.ok(!service({ name: 'web', ...up }).always);
  });

  it('refuses invalid arguments and unexpected output', () => {
    assert.throws(() => changes({ state: 'started' }, { Type: 'oneshot' }), /is a oneshot service/);
    assert.deepEqual(changes({ state: 'started' }, { Type: 'oneshot', RemainAfterExit: 'yes' }), []);
    assert.throws(() => service({ name: 'web' }), /needs state, enabled or masked/);
    for (const name of ['', '-H', 'a b', 'a*', '../x', '$(x)']) {
      assert.throws(() => service({ name, ...up }), /not the name of a unit/);
    }
    const result = { code: 1, stdout: '', stderr: 'System has not been booted with systemd' };
    assert.throws(() => service({ name: 'web', ...up }).assess(result, []), /for web: System has not/);
  });

  it('manages the name without .service', () => {
    assert.deepEqual(statesOf(service({ name: 'web.service', ...up })), {
      'service web': { running: true, enabled: true, masked: false },
    });
    assert.deepEqual(statesOf(service({ name: 'web.timer', enabled: false })), {
      'service web.timer': { enabled: false },
    });
  });
});

/** A systemctl that keeps its state in files, and fails or is slow if a file says so. */
function fakeSystemd(box: Sandbox, state: Answer): void {
  box.rebase('/etc/systemd/system', '/run/systemd/system', '/usr/lib/systemd/system', ' /lib/systemd/system');
  mkdirSync(box.path('systemd'));
  for (const [key, value] of Object.entries({ ...ACTIVE, ...state }))
    writeFileSync(box.path('systemd', key), value);
  box.standIn(
    'systemctl',
    `cd @ROOT@/systemd
for a do case $a in -*) ;; *) verb=$a; break ;; esac; done
case $verb in
show) for f in *; do case ,$3, in *,"$f",*) printf '%s=%s\\n' "$f" "$(cat "$f")" ;; esac; done
  if [ -e ../soon ]; then rm ../soon; printf active >ActiveState; fi ;;
status) echo "web.service: last lines" ;;
start|restart) if [ -e ../broken ]; then printf failed >ActiveState; exit 1; fi
  if [ -e ../dies ]; then printf failed >ActiveState
  elif [ -e ../slow ]; then mv ../slow ../soon; printf activating >ActiveState; else printf active >ActiveState; fi ;;
esac`,
  );
}

inEveryShell('service', (box) => {
  it('reads the state with one call', async () => {
    fakeSystemd(box(), {});
    assert.deepEqual((await look(box(), service({ name: 'web', ...up }))).changes, []);
    const calls = box().calls();
    assert.equal(calls.length, 1);
    assert.deepEqual(calls[0]?.slice(-2), ['--', 'web.service']);
  });

  it('waits for a slow service', async () => {
    fakeSystemd(box(), { ActiveState: 'failed', SubState: 'failed' });
    writeFileSync(box().path('slow'), '');
    await converge(box(), service({ name: 'web', ...up }));
    assert.equal(readFileSync(box().path('systemd', 'ActiveState'), 'utf8'), 'active');
  });

  it('shows the last log lines of a service that does not start or fails at once', async () => {
    for (const how of ['broken', 'dies']) {
      const inner = box();
      if (how === 'broken') fakeSystemd(inner, { ActiveState: 'inactive' });
      writeFileSync(inner.path('systemd', 'ActiveState'), 'inactive');
      writeFileSync(inner.path(how), '');
      const { reply } = await applyOnce(inner, service({ name: 'web', ...up }));
      assert.equal(reply?.code, 1);
      assert.match(reply?.stderr ?? '', /web\.service: last lines/);
      rmSync(inner.path(how));
    }
  });

  it('fails for a simple service that exits or is restarted while it is watched', async () => {
    fakeSystemd(box(), { Type: 'simple' });
    const file = (name: string) => box().path('systemd', name);
    for (const [meanwhile, error] of [
      [':', /^$/],
      [`printf failed >${file('ActiveState')}`, /is not active/],
      [`printf 1 >>${file('NRestarts')}`, /restarted again and again/],
    ] as const) {
      writeFileSync(file('ActiveState'), 'inactive');
      writeFileSync(file('NRestarts'), '0');
      box().standIn('sleep', meanwhile);
      const { reply } = await applyOnce(box(), service({ name: 'web', ...up }));
      assert.match(reply?.stderr ?? '', error);
      assert.equal(reply?.code, meanwhile === ':' ? 0 : 1);
    }
  });

  it('reads only the links of a template', async () => {
    for (const [printed, count] of Object.entries({
      enabled: 1,
      indirect: 1,
      disabled: 0,
      masked: 0,
      'not-found': 0,
    })) {
      box().standIn('systemctl', `[ "$1" = is-enabled ] && echo ${printed}`);
      assert.equal(
        (await look(box(), service({ name: 'web@', enabled: false }))).changes.length,
        count,
        printed,
      );
    }
    assert.throws(() => service({ name: 'web@', state: 'started' }), /is a template/);
  });
});

/** A systemctl that shows many units from files; a unit without a file is not found. */
function fakeUnits(box: Sandbox, units: Readonly<Record<string, Answer>>): void {
  box.rebase('/etc/systemd/system', '/run/systemd/system', '/usr/lib/systemd/system', ' /lib/systemd/system');
  mkdirSync(box.path('units'));
  mkdirSync(box.path('etc/systemd/system'), { recursive: true });
  for (const [name, state] of Object.entries({ ...units, missing: MISSING })) {
    const rows = Object.entries({ ...ACTIVE, ...state }).map(([key, value]) => `${key}=${value}\n`);
    writeFileSync(box.path('units', name), rows.join(''));
  }
  box.standIn(
    'systemctl',
    `shift 4; between=
for unit do
  printf "$between"; between='\\n'
  if [ -e "@ROOT@/units/$unit" ]; then cat "@ROOT@/units/$unit"; else cat @ROOT@/units/missing; fi
done`,
  );
}

inEveryShell('services read together', (box) => {
  const names = ['web', 'db', 'gone', 'new', 'at@one', 'web.timer', 'alias.service', 'last'];
  const tasks = names.map((name) => service({ name, ...up }));

  beforeEach(() => {
    fakeUnits(box(), {
      'web.service': {},
      'db.service': { ActiveState: 'failed', SubState: 'failed', UnitFileState: '' },
      'web.timer': { NeedDaemonReload: 'yes', UnitFileState: 'disabled' },
      'alias.service': { LoadState: 'masked', UnitFileState: 'masked' },
    });
    // Only a unit that systemd does not know yet is new, whether its file exists or not.
    for (const file of ['web.service', 'new.service', 'at@.service'])
      writeFileSync(box().path('etc/systemd/system', file), '[Install]\n');
  });

  it('give the same results as when read separately', async () => {
    const verdicts = await sameVerdicts(box(), tasks);
    const read = { what: 'unit file', from: 'not read', to: 'read' };
    const [web, db, gone, fresh, instance] = verdicts as [[], object[], object, object[], object[]];
    assert.deepEqual(web, []);
    assert.equal(db.length, 2);
    assert.match(JSON.stringify(gone), /no unit gone\.service/);
    assert.deepEqual([fresh[0], instance[0]], [read, read]);
  });

  it('give the same results in any order', async () => {
    await sameVerdicts(box(), tasks.toReversed());
    await sameVerdicts(box(), [...tasks, service({ name: 'new', state: 'stopped' })]);
    await sameVerdicts(box(), tasks.slice(2, 5));
  });

  it('are read with one call', async () => {
    assert.equal((await askJointly(box(), tasks))?.length, names.length);
    const calls = box()
      .calls()
      .filter(([name]) => name === 'systemctl');
    assert.equal(calls.length, 1);
    assert.deepEqual(calls[0]?.slice(4, 7), ['--', 'web.service', 'db.service']);
  });

  it('are read separately if the output of systemd is incomplete', async () => {
    for (const body of [
      'echo "System has not been booted with systemd" >&2; exit 1',
      'cat @ROOT@/units/web.service',
      'cat @ROOT@/units/web.service; echo "Failed to get properties" >&2; exit 1',
      'for i in 1 2 3 4 5 6 7; do cat @ROOT@/units/web.service; echo; done; echo "Failed"',
    ]) {
      box().standIn('systemctl', body);
      assert.equal(await askJointly(box(), tasks), undefined, body);
    }
  });
});
