import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { compose } from '../../../lib/index.ts';

const sum = (text: string) => createHash('sha256').update(text).digest('hex');
const MOUNTS = [
  { Name: 'shop_data', Source: '/var/lib/docker/volumes/shop_data/_data', Destination: '/data' },
  { Source: '/srv/shop/key', Destination: '/run/secrets/key' },
];
const NETWORK = {
  Name: 'shop_default',
  Id: 'abc123',
  Driver: 'bridge',
  Internal: false,
  EnableIPv6: true,
  Options: { 'com.docker.network.enable_ipv4': 'true' },
  Labels: { 'com.docker.compose.project': 'shop' },
  IPAM: {
    Driver: 'default',
    Config: [{ Subnet: '10.1.0.0/24', Gateway: '10.1.0.1' }, { Subnet: 'fd00::/64' }],
  },
};
const network = (more: object) => ({
  networks: { default: { name: 'shop_default', enable_ipv6: true, ...more } },
});
const volume = (more: object) => ({
  volumes: { data: { name: 'shop_data', driver_opts: { o: 'password=tok-1' }, ...more } },
});
const secrets = (more: object) => ({
  secrets: { key: { file: '/srv/shop/key' }, token: { environment: 'TOKEN' }, ...more },
});

/** The assessment of a running container whose hash is current, after these changes to the top-level definitions. */
function assess(definitions: object, rows: readonly string[] = [], token = 'tok-2') {
  const web = {
    image: 'app:1',
    networks: { default: null },
    volumes: [{ type: 'volume', source: 'data', target: '/data/' }],
    configs: [{ source: 'conf' }],
    secrets: [{ source: 'key' }, { source: 'token', target: 't' }],
  };
  const current = { configs: { conf: { content: 'a $$b' } }, ...network({}), ...volume({}), ...secrets({}) };
  const stdout = [
    `config ${JSON.stringify({ name: 'shop', services: { web }, ...current, ...definitions })}`,
    'hash web h\ndefined web\nimage app:1 i\nproject shop',
    'container web-1 web h i app:1 running none 0 time ["/srv/shop",null,null]',
    `inspected ${JSON.stringify({ Id: 'c1', Name: '/web-1', Config: { Env: ['A=tok-5'] }, Mounts: MOUNTS, NetworkSettings: { Networks: { shop_default: {} } } })}`,
    `existing-network ${JSON.stringify(NETWORK)}`,
    `existing-volume ${JSON.stringify({ Name: 'shop_data', Driver: 'local', Options: { o: 'password=tok-1' } })}`,
    `variables ${JSON.stringify({ services: { x: { environment: { TOKEN: token } } } })}`,
    `copy web-1 /conf ${sum('a $b')}`,
    `copy web-1 /run/secrets/t ${sum('tok-2')}`,
    ...rows,
  ].join('\n');
  return compose({ path: '/srv/shop' }).assess({ code: 0, stdout, stderr: '' }, []);
}

describe('the top-level definitions of a Compose project', () => {
  it('change nothing if the containers match them', () => {
    const pools = [{ subnet: '10.1.0.0/24' }, { subnet: 'FD00:0::/64' }];
    for (const each of [{}, network({ ipam: { config: pools } }), network({ name: 'abc', external: true })]) {
      const { changes, warnings, state } = assess(each);
      assert.deepEqual([changes, warnings], [[], []]);
      assert.doesNotMatch(JSON.stringify(state), /tok-/);
    }
  });

  const recreating: readonly (readonly [string, string, ...Parameters<typeof assess>])[] = [
    ['config conf', 'content', { configs: { conf: { content: 'b' } } }],
    ['config conf', 'source', { configs: { conf: { file: '/srv/shop/conf' } } }],
    ['secret token', 'variable', {}, [], 'tok-3'],
    ['secret key', 'path', secrets({ key: { file: '/srv/shop/other' } })],
    ['secret key', 'source', secrets({ key: { environment: 'TOKEN' } })],
    ['secret key', 'content', {}, ['replaced web-1 /run/secrets/key']],
    ['network default', 'name', network({ name: 'other' })],
    ['volume data', 'name', volume({ name: 'other' })],
  ];
  for (const [what, property, ...given] of recreating)
    it(`recreate a service for another ${property} of its ${what}`, () => {
      assert.deepEqual(assess(...given).changes, [
        { what: 'service web', to: `recreated: its ${what} has changed` },
      ]);
    });

  for (const [setting, definitions] of [
    ['ipam.config', network({ ipam: { config: [{ subnet: '10.2.0.0/24' }] } })],
    ['internal', network({ internal: true })],
    ['driver', volume({ driver: 'nfs' })],
    ['driver_opts.o', volume({ driver_opts: { o: 'password=tok-4' } })],
  ] as const)
    it(`fail for another ${setting}`, () => {
      assert.throws(
        () => assess(definitions),
        new RegExp(`differs from the files in ${setting}, and Docker cannot`),
      );
    });

  it('warn about labels and undeclared options', () => {
    const { changes, warnings } = assess(volume({ driver_opts: {}, labels: { backup: 'daily' } }));
    assert.deepEqual(changes, []);
    assert.match(
      String(warnings),
      /volume shop_data differs from the files in driver_opts.o, labels.backup,/,
    );
  });
});
