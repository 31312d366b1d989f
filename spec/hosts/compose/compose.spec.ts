import assert from 'node:assert/strict';
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encryptVault } from '../../../lib/index.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { quote } from '../../../lib/util/sh.ts';
import { manual } from '../../support/manual.ts';
import { command, type Ended, LAB, lab, on, tsPlay } from '../support/lab.ts';
import { badReleaseTests } from './bad-releases.ts';
import { fileTests } from './files.ts';
import { HERE, HOST, ids, LOGIN, page, push, registry, removeProject, SECRETS, serve } from './host.ts';
import { remarkTests } from './remarks.ts';
import { crashAndRelease } from './rolling.ts';
import { boot, IS_NEWEST, installDocker, VARIANT } from './setup.ts';
import { shapeTests } from './shapes.ts';
import { taskTests } from './task.ts';

const STORE = VARIANT.includes('containerd') ? 'containerd' : 'classic';

describe('Docker Compose on a new host @full', function () {
  this.timeout('10m');

  const cwd = mkdtempSync(join(tmpdir(), 'ts-play-compose-'));
  before(async () => {
    await boot(1);
    const bad = 'echo "cannot parse the new settings"; exec sleep 900';
    await registry(
      ['add_login', push('1', serve('one')), push('2', serve('two')), push('bad', bad)].join('\n'),
    );
  });
  after(async () => {
    rmSync(cwd, { recursive: true });
    await lab('down');
  });

  describe('the program in the manual', () => {
    if (VARIANT !== '') return;
    before(async () => {
      const vars = Object.entries(LOGIN).map(([name, value]) => `${name}: ${value}`);
      for (const [name, value] of Object.entries(SECRETS)) {
        const sealed = await encryptVault(value, { passwords: ['open sesame'] });
        vars.push(`${name}: !vault ${JSON.stringify(sealed)}`);
      }
      mkdirSync(join(cwd, 'node_modules/.bin'), { recursive: true });
      symlinkSync(packageRoot, join(cwd, 'node_modules/ts-play'));
      symlinkSync(join(packageRoot, 'lib/bin.mjs'), join(cwd, 'node_modules/.bin/ts-play'));
      copyFileSync(join(HERE, 'deploy.mjs'), join(cwd, 'deploy.mjs'));
      writeFileSync(join(cwd, 'vault-password'), 'open sesame', { mode: 0o600 });
      writeFileSync(join(cwd, 'inventory.yml'), `all:\n  hosts:\n    ${HOST}: { ${vars.join(', ')} }\n`);
    });

    function outputOf({ code, stdout, stderr }: Ended, expected: number): string {
      const output = stdout + stderr;
      assert.equal(code, expected, output);
      for (const value of Object.values(SECRETS)) assert.ok(!output.includes(value), output);
      return output;
    }
    const deploy = async (args: readonly string[], code = 0) =>
      outputOf(await command([process.execPath, 'deploy.mjs', ...args], { cwd, env: { LAB } }), code);
    async function rollBack(): Promise<void> {
      const [, words = ''] = /^npx ts-play (undo .*)$/m.exec(manual('guide/compose.md')) ?? [];
      outputOf(await tsPlay([...words.split(' '), '--yes'], { cwd }), 0);
    }

    it('boots the host, installs Docker, and deploys two services with a secret', async () => {
      await lab('kill', HOST);
      assert.match(await deploy(['1']), /service web → created.*service worker → created/s);
      assert.equal(await page(), 'one');
      const printed = await on(
        HOST,
        `docker exec shop-worker-1 sh -c 'echo "$DB_PASSWORD"; echo kept >/data/file'`,
      );
      assert.equal(printed, SECRETS.db_password);
    });

    it('changes nothing in a second run', async () => {
      const before = await ids();
      assert.doesNotMatch(await deploy(['1']), /service (?:web|worker)/);
      assert.equal(await ids(), before);
    });

    it('starts a container that was stopped by hand', async () => {
      const before = await ids();
      await on(HOST, 'docker stop shop-web-1');
      assert.match(await deploy(['1']), /service web → started: it has exited with code 137/);
      assert.equal(await ids(), before);
    });

    it('names in a dry run what the second release would recreate', async () => {
      const before = await ids();
      const output = await deploy(['2', '--check']);
      assert.match(output, /service web → recreated: it has a new image, image of web \S+:1 → \S+:2/);
      assert.doesNotMatch(output, /service worker/);
      assert.equal(await ids(), before);
      assert.equal(await on(HOST, 'cat /srv/shop/.env'), 'RELEASE=1');
    });

    it('deploys the second release, with no password in an argument or in a leftover file', async () => {
      const wrapper = '#!/bin/sh\necho "$@" >>/root/arguments\nexec /usr/bin/docker "$@"';
      await on(HOST, `printf %s ${quote(wrapper)} >/usr/local/bin/docker; chmod +x /usr/local/bin/docker`);
      await deploy(['2']);
      const words = await on(HOST, 'rm /usr/local/bin/docker; cat /root/arguments');
      assert.equal(await page(), 'two');
      assert.match(words, /^login /m);
      for (const value of Object.values(SECRETS)) assert.ok(!words.includes(value));
      const leftovers = 'find /dev/shm /root -name config.json -o -name "ts-play-compose-*"';
      assert.equal(await on(HOST, leftovers), '');
    });

    it('leaves the containers alone if the pull fails', async () => {
      const before = await ids();
      assert.match(
        await deploy(['404'], 2),
        /the pull of localhost:5000\/shop:404 failed, so no container was changed/,
      );
      await rollBack();
      assert.equal(await ids(), before);
    });

    it('fails for a bad release with its log, and rolls it back', async () => {
      assert.match(await deploy(['bad'], 2), /service web is unhealthy.*cannot parse the new settings/s);
      await rollBack();
      assert.equal(await page(), 'two');
      assert.equal(
        await on(HOST, 'cat /srv/shop/.env; docker exec shop-worker-1 cat /data/file'),
        'RELEASE=2\nkept',
      );
      assert.doesNotMatch(await deploy(['2']), /service (?:web|worker)/);
    });
  });

  describe(`the task with ${IS_NEWEST ? 'the newest' : "Debian's"} Compose and the ${STORE} store`, () => {
    const tag = VARIANT === '' ? ' @ci' : '';
    before(() => installDocker([HOST], STORE === 'containerd'));
    afterEach(removeProject);
    taskTests();
    badReleaseTests(tag);
    fileTests();
    shapeTests();
    if (VARIANT === 'containerd') return;
    remarkTests();
    it(`fails no request in a crashing rolling release, and in a good one${tag}`, async () => {
      await on(HOST, readFileSync(join(HERE, 'nginx-image.sh'), 'utf8'));
      await crashAndRelease();
    });
  });
});
