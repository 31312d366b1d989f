import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type ComposeWant, command, compose, file, secret, sh, tree } from '../../../lib/index.ts';
import { eachWorld, rewriting } from '../../features/undo/world.ts';

const PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

const SERVICES = '  "services": {\\n    "web": {\\n      "image": "%s"\\n    }\\n  }';

/** Imitates Docker for one service whose image is the text of compose.yaml. The tag `bad` is unhealthy, and `404` is in no registry. */
const DOCKER = `#!/bin/sh
top=\${0%/bin/docker}
echo "$*" >>"$top/calls"
image=$(cat compose.yaml 2>/dev/null)
for last; do :; done
case "$*" in
  'compose version') ;;
  *'--hash'*) sed -n 's/.*"image": "\\(.*\\)".*/web hash-\\1/p' ;;
  *--no-interpolate*) echo '{ "x-text": "$NAME" }' ;;
  *'--format json'*) cat "$top/warnings" >&2 2>/dev/null; printf '{\\n  "name": "shop",\\n${SERVICES}\\n}' "$image" ;;
  *--services) echo web ;;
  *' pull web') [ "$image" != 404 ] && echo "$image" >>"$top/images" ;;
  *' up '*) cat "$top/warnings" >&2 2>/dev/null; echo "$image" >"$top/container" ;;
  *' down '*) rm "$top/container" ;;
  login*) cat >"$DOCKER_CONFIG/config.json"; echo "$DOCKER_CONFIG" >"$top/login" ;;
  logs*) echo 'the last words' ;;
  *RepoDigests* | *'{{range .Mounts}}'*) ;;
  'image inspect'*) grep -qx "\${last#id-}" "$top/images" && echo "id-\${last#id-}" ;;
  ps*) [ ! -e "$top/container" ] || echo 1 ;;
  'system dial-stdio') sed -n '/^release /{s///p;q;}' >"$top/draft"; echo 'HTTP/1.0 201 Created' ;;
  rename*) mv "$top/draft" "$top/container" ;;
  'container inspect'*' ts-play-undo-'*) [ -e "$top/draft" ] && echo "c-$(cat "$top/draft")" ;;
  'container inspect c-'*) [ "$last" = "c-$(cat "$top/container")" ] ;;
  'container inspect'*'{{.Id}}'*) echo "c-$(cat "$top/container")" ;;
  'container inspect'*.HostConfig*) echo "release $(cat "$top/container")"; echo end ;;
  'container inspect'*'{{json .}}'*) printf '{"Id":"c-%s","Name":"/shop-web-1","NetworkSettings":{}}' "$(cat "$top/container")" ;;
  'container inspect'*.Name*)
    read -r image <"$top/container"; health=healthy; [ "$image" != bad ] || health=unhealthy
    echo "/shop-web-1 web hash-$image id-$image $image running $health 0 2020-01-01T00:00:00Z 0 - [\\"$top/root\\",null,null]" ;;
esac`;

describe('the scripts of compose @ci', function () {
  this.timeout('3m');
  const world = eachWorld();
  const read = (name: string) => readFileSync(`${world().top}/${name}`, 'utf8').trim();
  const install = (name: string, code: string) =>
    writeFileSync(`${world().top}/bin/${name}`, code, { mode: 0o755 });
  const connect = async () =>
    rewriting(world(), [
      [PATH, `PATH=${world().top}/bin:/usr/bin:/bin`],
      ['/var/lib/ts-play/compose.1', `${world().top}/compose.1`],
      ['/var/lib/ts-play/deployments.1', `${world().top}/deployments.1`],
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

  it('let undo find a bad release behind its retry, without a journal @full', async () => {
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

  it('let undo start the previous container even if no file is restored', async () => {
    await deploy('1');
    world().sh('printf 2 >compose.yaml');
    const { id } = await deploy('2');
    const { exitCode, said } = await world().undo({ id }, { connect });
    assert.deepEqual([exitCode, read('container')], [0, '1'], said);
  });

  it('let undo return to the last healthy release after a bad release and a failed pull @full', async () => {
    for (const image of ['1', 'bad', '404']) await deploy(image);
    const { exitCode, said } = await world().undo({}, { connect });
    assert.deepEqual([exitCode, read('container')], [0, '1'], said);
  });

  it('let undo remove a first deployment that has failed', async () => {
    const { events } = await deploy('bad', { within: 1 });
    assert.equal(events.findLast((event) => event.type === 'task')?.error?.impact, 'outage');
    const { exitCode, said } = await world().undo({}, { connect });
    assert.deepEqual([exitCode, existsSync(`${world().top}/container`)], [0, false], said);
  });

  it('preview a Compose file that tree would change', async () => {
    await deploy('1');
    const source = `${world().top}/source`;
    mkdirSync(source);
    writeFileSync(`${source}/compose.yaml`, '2');
    const tasks = [tree({ source, path: world().root }), compose({ path: world().root, pull: 'always' })];
    const { events } = await world().play(tasks, { connect, check: true });
    assert.match(
      String(events.findLast((event) => event.type === 'task')?.reason),
      /^service web → recreated: it has a new image/,
    );
  });

  it('wait for health again after the handlers', async () => {
    const notify = { name: 'break web', script: sh`sed -i s/1/bad/ ${world().top}/container` };
    const tasks = [
      file({ path: world().at('compose.yaml'), content: '1' }, { notify }),
      compose({ path: world().root }),
    ];
    assert.match((await world().play(tasks, { connect })).said, /^service web is unhealthy/);
  });

  it('name only the unset variables of the Compose file, and stop', async () => {
    const warnings = ['NAME', 'Tr0ub4dor'].map((name) => `The "${name}" variable is not set.\n`);
    writeFileSync(`${world().top}/warnings`, warnings.join(''));
    const tasks = [file({ path: world().at('compose.yaml'), content: '1' }), compose({ path: world().root })];
    const { exitCode, said, events } = await world().play(tasks, { connect });
    assert.doesNotMatch(read('calls'), / up /);
    assert.match(said, /reads the text after a \$ as an unset variable/);
    assert.deepEqual([exitCode, JSON.stringify(events).includes('Tr0ub4dor')], [2, false]);
    writeFileSync(`${world().top}/warnings`, warnings[0] ?? '');
    assert.match((await world().play(tasks, { connect })).said, /the variable NAME /);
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

  it('fail if an image that can also be built stays outdated after a failed pull', async () => {
    await deploy('1');
    const buildable = DOCKER.replace('"web": {', '"web": {\\n      "build": {},');
    install('docker', buildable.replace('[ "$image" != 404 ]', 'false'));
    const { exitCode, said } = await deploy('1', { pull: 'always', build: 'missing' });
    assert.match(said, /the pull of 1 failed, so no container was changed: if no registry has it/);
    assert.equal(exitCode, 2);
  });

  it('start Compose three times for an unchanged project, and list no networks or volumes without need', async () => {
    await deploy('1');
    writeFileSync(`${world().top}/calls`, '');
    await deploy('1');
    assert.deepEqual(read('calls').match(/^(?:compose|network|volume)\b/gm), [
      'compose',
      'compose',
      'compose',
    ]);
  });

  it('keep the volumes of an absent project', async () => {
    await deploy('1');
    await deploy('1', { state: 'absent', project: 'shop' });
    assert.match(read('calls'), / down --remove-orphans *$/m);
    assert.doesNotMatch(read('calls'), /--volumes/);
  });

  for (const [user, indent, isNeeded] of [
    ['container', '      ', true],
    ['build', '        ', false],
  ] as const)
    it(`${isNeeded ? 'name' : 'need no'} tar before the first release if a ${user} gets an inline file`, async () => {
      const top = '  "secrets": {\\n    "a": {\\n      "content": "x"\\n    }\\n  },\\n';
      const services = SERVICES.replace('"web": {', `"web": {\\n${indent}"secrets": [\\n${indent}],`);
      install('docker', DOCKER.replace(SERVICES, top + services));
      const { said } = await world().play(
        [file({ path: world().at('compose.yaml'), content: 'v1' }), compose({ path: world().root })],
        {
          connect: async () =>
            rewriting(world(), [
              [PATH, `PATH=${world().top}/bin:/usr/bin:/bin`],
              ['command -v tar', 'false'],
            ]),
        },
      );
      assert.equal(said.includes('the host has no tar: add packages'), isNeeded, said);
      assert.equal(read('calls').includes(' up '), !isNeeded);
    });

  it('reject a host with only Compose v1', async () => {
    install('docker', '#!/bin/sh\nexit 1');
    install('docker-compose', '#!/bin/sh');
    assert.match((await deploy('1')).said, /the host has no "docker compose" command.*Compose v1/);
  });
});
