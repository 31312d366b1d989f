import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { quote } from '../../../lib/util/sh.ts';
import { CURRENT } from '../../../roles/domain/settings/build.ts';
import { haproxySettings } from '../../../roles/domain/settings/haproxy.ts';
import { keepalivedSettings } from '../../../roles/domain/settings/keepalived.ts';
import { HAPROXY } from '../../../roles/haproxy-build/upstream.ts';
import { KEEPALIVED } from '../../../roles/keepalived-build/recipe.ts';
import { clusterTemplate } from '../../../roles/program/cluster-template.ts';
import { knownHost } from '../../known-host.ts';
import { Workplace } from '../command.ts';

describe('ts-play init --template rabbitmq @full', () => {
  const place = new Workplace();
  after(() => place.dispose());

  async function ok(...args: readonly string[]) {
    const output = await place.run(...args);
    assert.equal(output.code, 0, output.stdout + output.stderr);
    return output;
  }

  it('names all missing and wrong values without a terminal, and writes nothing @ci', async () => {
    const { code, stderr } = await place.run('init', '--template', 'rabbitmq', '--vip', '192.0.2');
    assert.equal(code, 1);
    assert.match(stderr, /--brokers is missing.*--proxies is missing.*"192\.0\.2" is not an IPv4.*3 errors/s);
    assert.match((await place.run('init', '--brokers', 'a')).stderr, /add --template rabbitmq/);
    assert.match((await place.run('init', '--accept-new')).stderr, /needs the hosts of a template/);
    assert.match((await place.run('init', '--accept-new', '--no-host-keys')).stderr, /contradict/);
    assert.match(
      clusterTemplate.mistakeIn('install', { install: 'apt' }) ?? '',
      /neither source nor package/,
    );
    assert.match(
      clusterTemplate.mistakeIn('rabbitmq', { rabbitmq: 'new' }) ?? '',
      /neither distribution nor upstream/,
    );
    assert.deepEqual(readdirSync(place.folder), ['cache']);
  });

  for (const [brokers, mistake] of [
    [',', /no host/],
    ['a,a', /twice/],
    ['all', /name of a group/],
    ['{{a}}', /neither/],
    ['a=192.0.2.300', /neither/],
    ['p=192.0.2.2', /two addresses/],
    ['192.0.2.1', /same address/],
    ['s', /both a broker and a spare/],
    ['192.0.2.200', /must be unused/],
  ] as const) {
    it(`refuses --brokers ${brokers}`, () => {
      const answers = { brokers, proxies: 'p=192.0.2.1', spares: 's', vip: '192.0.2.200/24' };
      assert.match(clusterTemplate.mistakeIn('brokers', answers) ?? '', mistake);
    });
  }

  it('asks for missing values on a terminal, and again after a wrong one @ci', async () => {
    const { argv, options } = place.commandLine(
      'init',
      '--template',
      'rabbitmq',
      '--proxies',
      'a,no',
      '--spares',
      'd',
      '--install',
      'package',
      '--rabbitmq',
      'upstream',
      '--no-host-keys',
    );
    const child = spawn('script', ['-qec', argv.map(quote).join(' '), '/dev/null'], options);
    const answers = ['a=192.0.2.11, no, 192.0.2.13', '192.0.2.11/24', '192.0.2.200/24', 'a b', 'ops'];
    let shown = '';
    let answered = 0;
    child.stdout.on('data', (chunk) => {
      shown += chunk;
      if (shown.split(', as in ').length - 1 > answered) child.stdin.write(`${answers[answered++]}\r`);
    });
    assert.deepEqual(await once(child, 'close'), [0, null], shown);
    assert.match(shown, /192\.0\.2\.11\/24 is the address of the host a/);
    const { groups, hosts } = parseInventory(
      readFileSync(place.path('inventory.yml'), 'utf8'),
      'inventory.yml',
    );
    assert.deepEqual(groups.get('brokers'), ['a', 'no', '192.0.2.13']);
    assert.equal(hosts.get('a')?.vars['ansible_host'], '192.0.2.11');
    assert.deepEqual(hosts.get('no')?.vars['keepalived_vips'], ['192.0.2.200/24']);
    assert.equal(hosts.get('d')?.vars['ansible_user'], 'ops');
    assert.deepEqual(hosts.get('a')?.vars['rabbit_source'], { upstream: true, series: '4.3' });
    assert.match(String(hosts.get('a')?.vars['rabbit_leftovers_owner']), /^project-\w{8}$/);
    assert.equal(hosts.get('a')?.vars['haproxy_install'], 'package');
    assert.equal(hosts.get('a')?.vars['keepalived_install'], 'package');
  });

  it('writes a project that passes --syntax-check and lint, with current schemas', async () => {
    const { stdout, stderr } = await ok('site.ts', '--syntax-check');
    assert.equal(stderr, '');
    assert.match(stdout, /only a run can fully check \d+ steps of the shipped roles/);
    assert.doesNotMatch(stdout, /not fully checked/);
    assert.doesNotMatch((await ok('lint', 'site.ts')).stdout, /all addresses|mirrored/);
    assert.equal((await ok('schema')).stdout, readFileSync(place.path('inventory.schema.json'), 'utf8'));
  });

  it('accepts a known series of RabbitMQ', () => {
    const answers = { brokers: 'a', rabbitmq: '4.0' };
    assert.equal(clusterTemplate.mistakeIn('rabbitmq', answers), undefined);
    const { hosts } = parseInventory(clusterTemplate.contentOf(answers).inventory, 'inventory.yml');
    assert.deepEqual(hosts.get('a')?.vars['rabbit_source'], { upstream: true, series: '4.0' });
    for (const rabbitmq of ['4', '4.3.6', '3.9', '9.9'])
      assert.match(clusterTemplate.mistakeIn('rabbitmq', { rabbitmq }) ?? '', /series 3\.10, .* 4\.4$/);
  });

  it('names versions with a built-in sum, of a long-term series of HAProxy', () => {
    const text = clusterTemplate.contentOf({ brokers: 'a', proxies: 'a', vip: '192.0.2.200' }).inventory;
    const { setting } = knownHost('a', {
      vars: parseInventory(text, 'inventory.yml').hosts.get('a')?.vars ?? {},
    });
    assert.equal(setting(haproxySettings, 'haproxy_version'), CURRENT.haproxy);
    assert.ok(CURRENT.haproxy in HAPROXY.sums);
    assert.match(CURRENT.haproxy, /^\d+\.\d*[02468]\./);
    assert.equal(setting(keepalivedSettings, 'keepalived_version'), CURRENT.keepalived);
    assert.ok(CURRENT.keepalived in KEEPALIVED.sums);
  });

  it('keeps the passwords in a vault, whose key is private @ci', async () => {
    assert.match(
      (await ok('vault', 'view', 'group_vars/all/vault.yml')).stdout,
      /^rabbit_admin_password: "\w{32}"$/m,
    );
    assert.equal(statSync(place.path('.vault-password')).mode & 0o777, 0o600);
    assert.match(readFileSync(place.path('.gitignore'), 'utf8'), /^\.vault-password$/m);
  });

  it('runs shipped playbooks by name, with the project’s settings, group_vars and vault', async () => {
    const taken = `using the shipped playbook ${join(packageRoot, 'playbooks/scale-out.ts')}\n`;
    assert.equal((await ok('scale-out.ts', '--node', 'd', '--syntax-check')).stderr, taken);
    mkdirSync(place.path('hosts'));
    renameSync(place.path('inventory.yml'), place.path('hosts/all.yml'));
    await ok('lint', 'playbooks/scale-out.ts', '-e', 'node=d', '-i', 'hosts');
    assert.match((await place.run('scale-uot.ts')).stderr, /did you mean scale-out\.ts\?/);
  });

  it('never takes a shipped playbook for one of the project', async () => {
    assert.match(
      (await place.run('playbooks/site.ts')).stderr,
      /^no such playbook.*\n.*did you mean site\.ts\?/,
    );
    assert.match((await place.run('./status.ts')).stderr, /^no such playbook/);
  });

  it('can use inventory/example.yml', () =>
    ok('site.ts', '-i', join(packageRoot, 'inventory/example.yml'), '--syntax-check'));
});
