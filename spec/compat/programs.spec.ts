import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { Workplace } from '../cli/command.ts';
import { RELEASES } from './releases.ts';
import { FIXTURES } from './site.ts';

/** The playbooks of 4ea9c33, each with arguments of that release. */
const PLAYBOOKS = [
  'forget-node.ts --node hadoop003 -e forget_offline=true',
  'prove.ts --scenarios kill-leader -e prove_rate=5',
  'restart-rolling.ts -e restart_anew=true -e restart_proxy_group=proxies',
  'scale-in.ts --node hadoop002',
  'scale-out.ts --node hadoop004 -e rabbit_grow_within=60',
  'site.ts -e broker_partition_handling=autoheal',
  'start-cluster.ts -e start_within=600',
  'status.ts -e status_proxies=proxies',
  'stop-cluster.ts -e stop_record=/root/order.json',
  'upgrade-rolling.ts -e upgrade_version=3.11.28',
];
const CHECK = '-i 4ea9c33/lab.yml --syntax-check -e haproxy_install=package -e keepalived_install=package';

describe('code that was written for a release @full', function () {
  this.timeout(180_000);
  const place = new Workplace();
  const tool = (path: string, ...args: readonly string[]) => {
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      [join(packageRoot, 'node_modules', path), ...args],
      { ...place.commandLine().options, encoding: 'utf8' },
    );
    assert.equal(status, 0, stdout + stderr);
    return stdout;
  };

  before(() => {
    cpSync(FIXTURES, place.folder, { recursive: true });
    mkdirSync(place.path('node_modules'));
    symlinkSync(packageRoot, place.path('node_modules/ts-play'));
    place.write({ 'package.json': '{ "type": "module" }', source: 'text\n' });
  });
  after(() => place.dispose());

  it('passes a strict type check @ci', () => {
    const compilerOptions = {
      strict: true,
      noUncheckedIndexedAccess: true,
      exactOptionalPropertyTypes: true,
      module: 'nodenext',
      lib: ['es2023'],
      noEmit: true,
    };
    place.write({ 'tsconfig.json': JSON.stringify({ compilerOptions }) });
    assert.equal(tool('typescript/bin/tsc'), '');
  });

  it('the program of subclasses with their own error codes runs @ci', () => {
    assert.equal(tool('jiti/lib/jiti-cli.mjs', 'error-subclasses.ts'), '');
  });

  for (const release of RELEASES) {
    it(`the program of ${release} runs @ci`, () => {
      assert.equal(tool('jiti/lib/jiti-cli.mjs', `${release}/program.ts`), 'done\n');
    });
  }

  it('site.ts of the last release is accepted', async () => {
    const { code, stdout, stderr } = await place.run(
      `${RELEASES.at(-1)}/playbooks/site.ts`,
      ...CHECK.split(' '),
    );
    assert.equal(code, 0, stdout + stderr);
  });

  for (const line of PLAYBOOKS) {
    it(`${line} is accepted by the playbook of 4ea9c33 and by the shipped one`, async () => {
      // The strict type check above covers these playbooks.
      const [name = '', ...args] = `${line} ${CHECK} --no-type-check`.split(' ');
      for (const folder of ['4ea9c33', packageRoot]) {
        const { code, stdout, stderr } = await place.run(join(folder, 'playbooks', name), ...args);
        assert.equal(code, 0, stdout + stderr);
      }
    });
  }
});
