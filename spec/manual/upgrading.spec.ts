import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { Workplace } from '../cli/command.ts';
import { manual } from '../support/manual.ts';

const { buildRelease } = await import(join(packageRoot, 'spec/compat/release.mjs'));

/** The commit of 0.5.0. */
const OLD = 'd823ab28';
const NPM = { npm_config_yes: 'true', npm_config_prefer_offline: 'true', npm_config_audit: 'false' };

/** Builds the old release, and installs packages from the npm registry. */
describe('the commands of docs/upgrading.md, in projects from the init of 0.5.0 @full', function () {
  this.timeout('20m');
  const place = new Workplace();
  const read = (path: string) => readFileSync(place.path(path), 'utf8');
  const { version } = JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8'));
  let oldCommand: string;

  before(() => {
    oldCommand = `${process.execPath} ${buildRelease(OLD)}/lib/bin.mjs`;
    execFileSync('npm', ['pack', '--silent', '--ignore-scripts', '--pack-destination', place.folder], {
      cwd: packageRoot,
    });
  });
  after(() => place.dispose());

  function shell(directory: string, script: string): string {
    const { options } = place.commandLine();
    const { status, stdout } = spawnSync('sh', ['-euc', `exec 2>&1\n${script}`], {
      cwd: place.path(directory),
      env: { ...options.env, TS_PLAY_UNDO: place.path('undo'), ...NPM },
      encoding: 'utf8',
    });
    assert.equal(status, 0, `${script}\n${stdout}`);
    return stdout;
  }

  function block(heading: string, language: string): string {
    const found = new RegExp(`^\`\`\`${language}\n(.*?)\n\`\`\``, 'ms').exec(manual('upgrading.md', heading));
    return found?.[1] ?? assert.fail(`"${heading}" has no ${language} block`);
  }

  function replacePackage(project: string, furtherSteps = () => {}): void {
    const tarball = `ts-play-${version}.tgz`;
    const output = shell(project, block('Replace the package', 'sh').replace('URL', place.path(tarball)));
    assert.match(output, /^0\.5\.0\n/);
    assert.deepEqual(readdirSync(place.path(`${project}/vendor`)), [tarball]);
    const stopped = shell(project, '! npx ts-play site.ts --syntax-check');
    assert.match(stopped, /unknown setting "strict"[\s\S]*CHANGELOG\.md/);
    const config = `${project}/ts-play.config.ts`;
    place.write({ [config]: read(config).replaceAll(/^ *(strict|secretStringMethods):.*\n/gm, '') });
    furtherSteps();
    assert.match(shell(project, 'npm run schema; npm run check'), /no errors in site\.ts/);
    // The committed files must be enough for another machine.
    assert.equal(shell(project, 'npm ci >/dev/null; npx ts-play --version'), `${version}\n`);
  }

  it('upgrade a playbook, which changes nothing, and can undo its old run', () => {
    shell('', `${oldCommand} init site`);
    place.write({ 'site/group_vars/web.yml': `greeting_path: ${place.path('greeting.txt')}\n` });
    assert.match(shell('site', 'npm install; npx ts-play site.ts'), /1 changed/);
    replacePackage('site');
    assert.match(shell('site', 'npm test; npx ts-play site.ts'), /1 host, nothing changed/);
    shell('site', 'npx ts-play undo --yes; test ! -e ../greeting.txt');
  });

  it('upgrade a cluster project, whose removed variables lint names', () => {
    const hosts = '--brokers mq1,mq2,mq3 --proxies mq1,mq2 --vip 192.0.2.200/24';
    shell('', `${oldCommand} init cluster --template rabbitmq ${hosts}; cd cluster; npm install`);
    replacePackage('cluster', () => {
      const inventory = 'cluster/inventory.yml';
      const lint = block('Update a cluster', 'sh');
      const output = shell('cluster', `{\n${lint}\n} 2>&1 || echo refused`);
      assert.match(output, /rabbit_defaults no longer exists.*refused/s);
      const removed = [...output.matchAll(/variable (\w+) no longer exists/g)].map(([, name]) => name);
      place.write({
        [inventory]: read(inventory).replaceAll(RegExp(`^ *(${removed.join('|')}):.*\n`, 'gm'), ''),
      });
      shell('cluster', lint);
    });
  });
});
