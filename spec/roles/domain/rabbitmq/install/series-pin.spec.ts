import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seriesPin } from '../../../../../roles/domain/rabbitmq/install/series-pin.ts';
import { leftOut } from '../../../../support/left-out.ts';

const entry = (name: string, version: string, ...fields: readonly string[]) =>
  [
    `Package: ${name}`,
    `Version: ${version}`,
    'Architecture: all',
    'Maintainer: m',
    'Description: d',
    ...fields,
  ].join('\n');
const broker = (version: string) => entry('rabbitmq-server', version, 'Depends: erlang-ssl');
const erlang = (version: string) => [
  entry('erlang-base', version, 'Source: erlang'),
  entry('erlang-ssl', version, 'Source: erlang', `Depends: erlang-base (= ${version})`),
];
const INSTALLED = [broker('3.10.8-1'), ...erlang('1:25.2.3-1'), entry('libc', '1', 'Priority: required')];

describe('the series pin, with a real apt in a temporary directory @ci', () => {
  if (!existsSync('/usr/bin/apt-get')) return leftOut('the series pin', 'install apt');
  let root = '';
  const shell = (script: string) =>
    execFileSync('sh', ['-ec', script.replaceAll(/\/(etc|var\/cache)\/apt/g, `${root}$&`)], {
      env: { ...process.env, APT_CONFIG: join(root, 'apt.conf'), DPKG_ADMINDIR: root },
      encoding: 'utf8',
      stdio: 'pipe',
    });

  /** @returns whether the task changed something */
  function converge(isPinned: boolean): boolean {
    const task = seriesPin({ isPinned });
    const { changes, apply } = task.assess(
      { code: 0, stdout: shell(String(task.probe.script)), stderr: '' },
      [],
    );
    if (changes.length > 0) shell(String(apply().script));
    return changes.length > 0;
  }

  /** What a release upgrade would do with these packages. */
  function upgrade(...offered: readonly string[]): string {
    writeFileSync(
      join(root, 'Packages'),
      offered.map((each) => `${each}\nFilename: ./x.deb\nSize: 1\n\n`).join(''),
    );
    return (
      shell('apt-get -q update && apt-get -s dist-upgrade')
        .match(/^(Inst|Remv) .*/gm)
        ?.join('\n') ?? ''
    );
  }

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'ts-play-pin-'));
    for (const path of [
      'etc/apt/preferences.d',
      'etc/apt/apt.conf.d',
      'var/lib/apt/lists',
      'var/cache/apt/archives',
    ])
      mkdirSync(join(root, path), { recursive: true });
    writeFileSync(
      join(root, 'apt.conf'),
      `Dir "${root}"; Dir::State::status "${root}/status"; APT::Sandbox::User "root";\n`,
    );
    writeFileSync(join(root, 'etc/apt/sources.list'), `deb [trusted=yes] file:${root} ./\n`);
    writeFileSync(
      join(root, 'status'),
      INSTALLED.map((each) => `${each}\nStatus: install ok installed\n\n`).join(''),
    );
    assert.deepEqual([converge(true), converge(true)], [true, false]);
  });
  afterEach(() => rmSync(root, { recursive: true }));

  it('changes nothing on a host without apt', () => {
    rmSync(join(root, 'etc/apt'), { recursive: true });
    assert.equal(converge(true), false);
  });

  it('allows updates only within the installed series', () => {
    const brokers = ['3.10.8-1+deb12u2', '3.11.1-1', '3.100.1-1', '4.0.5-6', '1:4.1.0-1'].map(broker);
    const plan = upgrade(...brokers, ...erlang('1:25.3-1'), ...erlang('1:27.3-1'));
    assert.match(plan, /rabbitmq-server \S+ \(3\.10\.8-1\+deb12u2 /);
    assert.match(plan, /erlang-ssl \S+ \(1:25\.3-1 /);
  });

  it('keeps back a package that would remove RabbitMQ, until the pin is removed', () => {
    const conflicting = entry('libc', '2', 'Priority: required', 'Breaks: erlang-base (<< 1:27)');
    assert.equal(upgrade(conflicting), '');
    assert.deepEqual([converge(false), converge(false)], [true, false]);
    assert.match(upgrade(conflicting), /Remv rabbitmq-server/);
  });
});
