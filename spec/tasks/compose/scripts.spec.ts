import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type ComposeWant, command, compose, file, secret, sh } from '../../../lib/index.ts';
import { eachWorld, rewriting } from '../../undo/world.ts';

const PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Imitates Docker for one service whose image is the text of compose.yaml. The tag `bad` is unhealthy, and `404` is in no registry. */
const DOCKER = `#!/bin/sh
top=\${0%/bin/docker}
echo "$*" >>"$top/calls"
image=$(cat compose.yaml 2>/dev/null)
for last; do :; done
case "$*" in
  'compose version') ;;
  *'--hash'*) sed -n 's/.*"image": "\\(.*\\)".*/web hash-\\1/p' ;;
  *'--format json'*) printf '{\\n  "name": "shop",\\n  "services": { "web": { "image": "%s" } }\\n}' "$image" ;;
  *--services) echo web ;;
  *--images) echo "$image" ;;
  *' pull web') [ "$image" != 404 ] && echo "$image" >>"$top/images" ;;
  *' up '*) echo "$image" >"$top/container" ;;
  *' down '*) rm "$top/container" ;;
  login*) cat >"$DOCKER_CONFIG/config.json"; echo "$DOCKER_CONFIG" >"$top/login" ;;
  logs*) echo 'the last words' ;;
  'image inspect'*) grep -qx "\${last#id-}" "$top/images" && echo "id-\${last#id-}" ;;
  ps*) [ ! -e "$top/container" ] || echo 1 ;;
  'container inspect'*.Mounts*) ;;
  'container inspect'*.Name*)
    read -r image <"$top/container"; health=healthy; [ "$image" != bad ] || health=unhealthy
    echo "/shop-web-1 web hash-$image id-$image $image running $health 0 $image [\\"$top/root\\",null,null]" ;;
esac`;

describe('the scripts of compose', function () {
  this.timeout('1m');
  const world = eachWorld();
  const read = (name: string) => readFileSync(`${world().top}/${name}`, 'utf8').trim();
  const install = (name: string, code: string) =>
    writeFileSync(`${world().top}/bin/${name}`, code, { mode: 0o755 });
  const connect = async () =>
    rewriting(world(), [
      [PATH, `PATH=${world().top}/bin:/usr/bin:/bin`],
      ['/var/lib/ts-play/compose.1', `${world().top}/compose.1`],
      ['    sleep 1\n', ''],
    ]);
  const deploy = (image: string, want: Partial<ComposeWant> = {}, check = false) =>
    world().play(
      [file({ path: world().at('compose.yaml'), content: image }), compose({ path: world().root, ...want })],
      { connect, check },
    );

  beforeEach(() => {
    mkdirSync(`${world().top}/bin`);
    install('docker', DOCKER);
  });

  it('preview the files that earlier tasks would write', async () => {
    await deploy('1');
    const { events } = await deploy('2', {}, true);
    const changes = events.flatMap((event) => (event.type === 'task' && event.changes) || []);
    assert.deepEqual(
      changes.slice(-2).map(({ what, to }) => `${what} ${to}`),
      ['service web recreated: it has a new image', 'image of web 2'],
    );
    assert.deepEqual([read('root/compose.yaml'), read('container')], ['1', '1']);
  });

  it('quote the log of a bad release, which undo replaces', async () => {
    await deploy('1');
    const { said, id } = await deploy('bad');
    assert.match(said, /^service web is unhealthy\n.*the last words/s);
    const undone = await world().undo({ id }, { connect });
    assert.deepEqual([undone.exitCode, read('container')], [0, '1'], undone.said);
  });

  it('let undo find a bad release behind its retry, without a journal', async () => {
    await deploy('1');
    await deploy('bad');
    await deploy('bad');
    const { exitCode, said } = await world().undo({}, { connect });
    assert.deepEqual([exitCode, read('root/compose.yaml'), read('container')], [0, '1', '1'], said);
    assert.match(said, /undo includes the earlier run/);
    await world().undo({}, { connect });
    assert.equal(read('container'), '1');
  });

  it('let undo name the earlier run if the last run has changes that it does not cover', async () => {
    const { id } = await deploy('1');
    await world().play([command({ run: sh`:`, creates: world().at('missing') })]);
    const { said } = await world().undo({}, { connect });
    assert.ok(said.includes(`ts-play undo ${id}`), said);
    assert.equal(read('container'), '1');
  });

  it('say why undo leaves the containers alone if no file is restored', async () => {
    await deploy('1');
    world().sh('printf 2 >compose.yaml');
    const { id } = await deploy('2');
    assert.match(
      (await world().undo({ id }, { connect })).said,
      /the files do not give the previous configuration of web/,
    );
    assert.equal(read('container'), '2');
  });

  it('pass a password through stdin, delete it, and start nothing after a failed pull', async () => {
    const logins = [{ registry: 'localhost', user: 'ci', password: secret('tok-123456') }];
    assert.match(
      (await deploy('404', { logins })).said,
      /the pull of 404 failed, so no container was changed/,
    );
    assert.doesNotMatch(read('calls'), /tok-123456| up /);
    assert.equal(existsSync(read('login')), false);
  });

  it('keep the volumes of an absent project', async () => {
    await deploy('1');
    await deploy('1', { state: 'absent', project: 'shop' });
    assert.match(read('calls'), / down --remove-orphans *$/m);
    assert.doesNotMatch(read('calls'), /--volumes/);
  });

  it('reject a host with only Compose v1', async () => {
    install('docker', '#!/bin/sh\nexit 1');
    install('docker-compose', '#!/bin/sh');
    assert.match((await deploy('1')).said, /the host has no "docker compose" command.*Compose v1/);
  });
});
