import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { packageRoot } from '../../lib/util/package.ts';
import { manual } from '../support/manual.ts';
import { follow, writeFiles } from '../support/walkthrough.ts';
import { freshLab, PROXIES } from './support/cluster.ts';
import { copyPackages, offerPackages } from './support/debian-packages.ts';
import { command, lab, on } from './support/lab.ts';
import { underLoad } from './support/load/load.ts';
import { IN_LAB, NPM } from './support/project.ts';
import { codeBlock, commandsBelow, copyLabKeys } from './support/readme.ts';

// scale.spec.ts creates its project from a package, and runs it without root.
describe("the README's commands, with a local git URL @full", function () {
  this.timeout('15m');
  this.bail(true);

  const home = mkdtempSync(join(tmpdir(), 'ts-play-readme-'));
  const project = join(home, 'cluster');
  const url = `git+file://${home}/repo`;
  const [init = '', install = '', ...runs] = commandsBelow('Your own servers');

  async function shell(line: string, cwd: string, prefix: readonly string[] = []): Promise<string> {
    const { code, stdout, stderr } = await command([...prefix, 'sh', '-ec', line], { cwd, env: NPM });
    assert.equal(code, 0, `${line}\n${stdout}${stderr}`);
    return stdout;
  }

  /** Runs a command in the lab's network, which has no registry, with the lab's key in ~/.ssh. */
  const inLab = (line: string) => shell(line, project, [...IN_LAB, 'env', `HOME=${home}`]);

  /** Follows a page of the manual, with the lab's host names in place of `mq1`. */
  const followPage = (page: string) =>
    follow(manual(page).replaceAll(/\bmq(?=\d)/g, 'hadoop00'), project, (line) =>
      command([...IN_LAB, 'env', `HOME=${home}`, 'sh', '-ec', line], { cwd: project, env: NPM }),
    );

  async function prepareHosts(): Promise<void> {
    await freshLab();
    await copyPackages(PROXIES, ['haproxy', 'keepalived', 'nginx']);
    const offer = `cd /tmp/debs; for f in *%*; do mv "$f" "$(echo "$f" | tr % .)"; done\n${offerPackages('readme')}`;
    await Promise.all(PROXIES.map((host) => on(host, `${offer}\napt-get -q update`)));
    copyLabKeys(home);
  }

  /** Commits the working tree, and runs the commands that need the registry. */
  async function createProject(): Promise<void> {
    const git = `git --git-dir=repo --work-tree='${packageRoot}' -c user.name=spec -c user.email=spec@example.com`;
    await shell(`git init -q --bare repo; ${git} add --all; ${git} commit -qm All`, home);
    await shell(`${init.replaceAll(/\bmq(?=\d)/g, 'hadoop00').replace('URL', url)} --user ops`, home);
    await shell(install, home);
  }

  before(async () => {
    await createProject();
    await prepareHosts();
  });
  after(async () => {
    rmSync(home, { recursive: true, force: true });
    await lab('down');
  });

  it('create a project, and build a cluster that serves a client', async () => {
    await assert.rejects(inLab('npx ts-play site.ts'), /ha_policy_replication: mirrored/);
    writeFiles(manual('rabbitmq/quick-start.md').split('## Check the version')[0] ?? '', project);
    for (const line of runs) await inLab(line);
    const vault = parse(await inLab('npx ts-play vault view group_vars/all/vault.yml'));
    await underLoad((confirms) => confirms(), { password: vault.rabbit_admin_password });
  });

  it("use Debian's packages of the proxies", async () => {
    const owners = `for unit in haproxy keepalived; do
  dpkg -S "$(readlink /proc/$(systemctl show -p MainPID --value $unit)/exe)" | cut -d: -f1
done`;
    for (const proxy of PROXIES) assert.equal(await on(proxy, owners), 'haproxy\nkeepalived');
  });

  it('continue with the RabbitMQ quick start, whose client publishes a message', async () => {
    assert.ok(manual('rabbitmq/quick-start.md').includes(codeBlock('Your own servers', 'sh')));
    assert.deepEqual(await followPage('rabbitmq/quick-start.md'), [0, 0, 0, 0]);
  });

  it('run the example playbook', async () => {
    writeFileSync(join(project, 'web.ts'), codeBlock('A web server', 'ts'));
    const hosts = 'web: { hosts: { web1: { ansible_host: hadoop001, ansible_user: ops, port: 8088 } } }\n';
    writeFileSync(join(project, 'inventory.yml'), hosts);
    for (const line of commandsBelow('A web server')) await inLab(line);
    const headers = await on('hadoop001', 'curl -sI --retry 5 --retry-connrefused http://127.0.0.1:8088/');
    assert.match(headers, /^Server: nginx/m);
  });
});
