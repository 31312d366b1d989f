import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { sh } from '../../../../lib/index.ts';
import { packageRoot } from '../../../../lib/util/package.ts';
import { makeRemote } from '../../../support/git-remote.ts';
import { manual } from '../../../support/manual.ts';
import { LAB, on, run, tasksWith, troubles } from '../../support/lab.ts';
import { folder } from '../world.ts';

const REPO = '/opt/shop.git';
/** Answers with the version that it was started with. */
const APP = `import sys, wsgiref.simple_server as web
version = open("/srv/shop/f", "rb").read()
def app(request, respond):
    respond("200 OK", [])
    return [version]
web.make_server("", int(sys.argv[1]), app).serve_forever()`;

/** Runs the files and commands of the page on one host, which another one visits. It leaves the firewall on. */
export function describeWebSite(host: string, visitor: string): void {
  describe('the web site of docs/guide/playbooks.md', () => {
    const page = manual('guide/playbooks.md', 'A web site');
    const files = Object.fromEntries(
      [...page.matchAll(/^```\w+\n(?:#|\/\/) (\S+)\n(.*?)^```/gms)].map(([, name = '', text = '']) => [
        name,
        text,
      ]),
    );
    const [check = '', apply = ''] = page.match(/(?<=^npx ts-play ).*/gm) ?? [];
    const cwd = join(folder, 'shop');
    const vars = `ansible_connection=lab lab_name=${LAB} ansible_host=${host} shop_repo=${REPO}`;

    async function changesOf(command: string): Promise<readonly string[]> {
      const played = await run([...command.split(' '), '-e', vars], { cwd, env: { HOME: cwd } });
      assert.equal(played.code, 0, troubles(played));
      return tasksWith('changed', played).map((task) => task.replace(/.* \| /, ''));
    }

    before(async () => {
      await on(
        host,
        sh`${makeRemote(REPO)}; printf %s ${APP} >app.py; git add app.py; commit first`.reveal(),
      );
      const key = await on(visitor, "ssh-keygen -qt ed25519 -N '' -f /root/shop; cat /root/shop.pub");
      for (const [name, text] of Object.entries({
        ...files,
        'static/css/a.css': 'p {}',
        '.ssh/id_ed25519.pub': key,
      })) {
        mkdirSync(dirname(join(cwd, name)), { recursive: true });
        writeFileSync(join(cwd, name), text);
      }
    });

    it('is built, and stays as it is in a second run', async () => {
      await changesOf(check);
      await on(host, '! id shop');
      await changesOf(apply);
      assert.equal(await on(visitor, `curl -fsS ${host} ${host}/static/css/a.css`), 'first\np {}');
      assert.match(
        await on(visitor, `ssh -n -o StrictHostKeyChecking=accept-new -i /root/shop shop@${host} crontab -l`),
        /^30 2 .*clean\.py$/m,
      );
      await on(visitor, `! curl -s --connect-timeout 1 ${host}:8000`);
      assert.deepEqual(await changesOf(apply), []);
    });

    it('serves a new commit', async () => {
      await on(
        host,
        `cd ${REPO}; echo second >f; git -c user.name=t -c user.email=t@example.org commit -qam second`,
      );
      assert.deepEqual(await changesOf(apply), ['git /srv/shop at main', 'restart shop']);
      assert.equal(await on(visitor, `curl -fsS ${host}`), 'second');
    });

    it('is no longer than its twin for Ansible', () => {
      const count = (text = '') => text.match(/^ *[^#\s]/gm)?.length ?? 0;
      const [ours, twin] = [
        count(files['web.ts']),
        count(readFileSync(`${packageRoot}/spec/hosts/tasks/everyday/web.yml`, 'utf8')),
      ];
      assert.ok(ours > 0 && ours <= twin, `${ours} lines against ${twin}`);
    });
  });
}
