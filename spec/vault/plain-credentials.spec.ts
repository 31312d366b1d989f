import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import {
  action,
  defineRole,
  file,
  line,
  loadInventory,
  mount,
  type Play,
  parseExtraVars,
  sh,
  template,
} from '../../lib/index.ts';
import { isCredential } from '../../lib/util/secrets/credential-names.ts';
import { eachWorld } from '../features/undo/world.ts';

const PASSWORD = 'Zq81xkPw0aTt';

describe('the name of a plain credential @quick', () => {
  const cases = (text: string) =>
    text
      .trim()
      .split(/\s*[\n,]\s*/)
      .map((each) => each.split(/=(.*)/));

  it('is recognized', () => {
    const all = cases(`
      db_password=hunter2, dbPassword=hunter2, PGPASSWORD=hunter2, db.password=hunter2, smtp_pass=hunter2, rootpw=hunter2
      api_token=abc-def, client_secret=abc-def, api_key=abc-def, aws_secret_access_key=abc/def, secret_key_base=abcdef
      db_password_prod=hunter2, password2=hunter2, passwords.alice=hunter2, db_password=48151623, erlang_cookie=ABCDEFGH
      stripe_key=sk_live_${PASSWORD}, token_github=${PASSWORD}, secrets.db=${PASSWORD}, db_password=/${PASSWORD}/x
      slack_webhook_url=https://hooks.example.org/T1/${PASSWORD}, webhooks.ops=https://chat.example.org/${PASSWORD}
      sentry_dsn=https://${PASSWORD}@errors.example.org/7`);
    assert.deepEqual(
      all.filter(([name = '', value = '']) => !isCredential(name.split('.'), value)),
      [],
    );
  });

  it('is not confused with a setting', () => {
    const all = cases(`
      password_min_length=12, ssh_password_authentication=no, token_file=/etc/x, secret_name=shop-db-2024abcd1234
      update_password=on_create, password_encryption=scram-sha-256, proxy_pass=backend, server_tokens=Prod, max_tokens=200000
      wg_public_key=${PASSWORD}, deploy_key=ssh-ed25519 AAAAC3NzaC1lZDI1NTE5 me, tls_key=/etc/ssl/a.key, tls_key=files/a.key
      gpg_key=9DC858229FC7DD38, aws_access_key_id=AKIA12345678ABCD, token_url=https://example.org/token, sort_key=created_at
      password=!, use_token=yes, bypass=cache, compass=north, secrets.region=eu-west-1, credentials.user=shop, token_ttl=3600s
      password_policy=strict, session_cookie=shop_session, keyboard=${PASSWORD}, image_pull_secret=registry
      webhook_url=https://ci.example.org/hooks/deploy, webhook_url=https://${PASSWORD}.example.org/hook, db_dsn=pgsql://shop@db/shop`);
    assert.deepEqual(
      all.filter(([name = '', value = '']) => isCredential(name.split('.'), value)),
      [],
    );
  });
});

describe('a plain variable with a credential @ci', () => {
  const world = eachWorld();
  const path = () => world().at('f');
  const mode = () => world().sh('stat -c %a f');
  const write = (name: string, text: string) => {
    writeFileSync(world().at(name), text);
    return world().at(name);
  };
  const render = (text: string) => template({ path: path(), source: write('f.j2', text) });

  interface Given {
    readonly vars?: string;
    readonly extra?: string;
    readonly publicVars?: readonly string[];
  }

  async function deploy(play: Partial<Play>, { vars = '', extra, publicVars }: Given = {}) {
    const hosts = write('hosts.yml', `all: { hosts: { here: { ansible_connection: local, ${vars} } } }`);
    const { events, ...played } = await world().run(
      { plays: [{ name: 'p', hosts: 'all', ...play }] },
      {
        inventory: await loadInventory(hosts, { publicVars }),
        extraVars: await parseExtraVars(extra ? [extra] : []),
        diff: true,
      },
    );
    return { ...played, output: JSON.stringify(events) };
  }

  const nested = `{ "db": { "password": "${PASSWORD}" } }`;
  const SOURCES: Record<
    string,
    (tasks: (vars: object) => ReturnType<typeof line>[]) => [Partial<Play>, Given?]
  > = {
    'the inventory': (tasks) => [
      { tasks: ({ vars }) => tasks(vars) },
      { vars: `db: { password: ${PASSWORD} }` },
    ],
    'a template': (tasks) => [
      { tasks: ({ vars }) => tasks(vars) },
      { vars: `a: Zq81xk, db: { password: "{{ a }}Pw0aTt" }` },
    ],
    '-e with JSON': (tasks) => [{ tasks: ({ vars }) => tasks(vars) }, { extra: nested }],
    '-e with a file': (tasks) => [
      { tasks: ({ vars }) => tasks(vars) },
      { extra: `@${write('v.yml', nested)}` },
    ],
    "a play's file": (tasks) => [{ tasks: ({ vars }) => tasks(vars), varsFiles: [write('v.yml', nested)] }],
    "a role's defaults": (tasks) => [
      {
        roles: [
          defineRole({
            name: 'r',
            defaults: { db: { password: PASSWORD } },
            tasks: ({ vars }) => tasks(vars),
          })(),
        ],
      },
    ],
    "a role's arguments": (tasks) => [
      {
        roles: [
          defineRole({ name: 'r', defaults: { db: { password: '' } }, tasks: ({ vars }) => tasks(vars) })({
            db: { password: PASSWORD },
          }),
        ],
      },
    ],
  };

  for (const [source, make] of Object.entries(SOURCES))
    it(`from ${source} is a string that is masked, and makes a new file private`, async () => {
      const { exitCode, output } = await deploy(
        ...make((vars) => {
          const { password } = Object(vars).db;
          assert.equal(password, PASSWORD);
          return [
            render('password = {{ db.password }}\nhash = {{ db.password | hash("md5") }}\nport = 80\n'),
            file({ path: world().at('g'), content: `p=${password}` }),
            line({ path: world().at('h'), line: `p=${password}`, create: true }),
            action({ title: 'log in', run: sh`echo ${password} >&2; exit 1` }),
          ];
        }),
      );
      assert.equal(exitCode, 2);
      assert.equal(world().sh('stat -c %a f g h'), '600\n600\n600');
      assert.match(readFileSync(path(), 'utf8'), new RegExp(`= ${PASSWORD}\n`));
      assert.match(output, /\+hash = \*\*\*\\n\+port = 80/);
      assert.ok(!output.includes(PASSWORD));
    });

  it('is protected in a variable that is made of it', async () => {
    const vars = 'url: "amqp://app:{{ mq_pass }}@mq1"';
    const { output } = await deploy({ tasks: [render('{{ url }}')] }, { vars, extra: 'mq_pass=hunter2' });
    assert.deepEqual([mode(), output.includes('hunter2')], ['600', false]);
  });

  for (const [url, password] of [
    [`postgres://app:${PASSWORD}@db/app`, PASSWORD],
    [`redis://:${PASSWORD}@{{ inventory_hostname }}`, PASSWORD],
    ['amqp://a@mq1,amqp://app:Zq8/1x@kPw0@mq2', 'kPw0'],
    ['postgres://app:sunshine@db', 'sunshine'],
    ['postgres://postgres:postgres@db', ':postgres@'],
  ] as const)
    it(`is the password in ${url}, whatever the name`, async () => {
      const tasks: Play['tasks'] = ({ vars }) => [
        render('{{ app.urls[0] }}'),
        file({ path: world().at('g'), content: Object(vars).app.urls[0] }),
        line({ path: world().at('h'), line: `u=${Object(vars).app.urls[0]}`, create: true }),
        file({ path: world().at('i'), content: 'postgres app db' }),
        action({ title: 'show', run: sh`cat ${path()} >&2; exit 1` }),
      ];
      const { output } = await deploy({ tasks }, { vars: `app: { urls: ["${url}"] }` });
      assert.equal(world().sh('stat -c %a f g h i'), '600\n600\n600\n644');
      assert.ok(!output.includes(password));
    });

  it('is the decoded password of a URL, too', async () => {
    const tasks = [action({ title: 'show', run: sh`printf 'Zq8%sx:kP' '#1' >&2; exit 1` })];
    const { output } = await deploy({ tasks }, { extra: 'url=pg://app:Zq8%231x%3AkP@db' });
    assert.ok(!output.includes('Zq8#1x:kP'));
  });

  it('is not a port, a tag or a placeholder in a URL', async () => {
    const urls = [
      'http://npm:4873/@shop/a',
      'http://[::1]:80/@a',
      'docker://alpine:3.19@sha256:ab',
      'ssh://git@h:22/a@b',
      'pg://a:$DB_PW@h',
      'pg://a:%s@h',
      'pg://a:<password>@h',
    ];
    await deploy({ tasks: [render('{{ urls | join(" ") }}')] }, { vars: `urls: ${JSON.stringify(urls)}` });
    assert.equal(mode(), '644');
  });

  it('is not written to a world-readable file without a mode', async () => {
    world().sh('echo old >f; chmod 644 f');
    const { said } = await deploy({ tasks: [render('{{ token }}')] }, { extra: `token=${PASSWORD}` });
    assert.match(said, /all users can read .* the variable token: set mode/);
    assert.equal(world().sh('cat f'), 'old');
  });

  it('is not added to a world-readable fstab', async () => {
    world().sh('touch f; chmod 644 f');
    const tasks: Play['tasks'] = ({ vars }) => [
      mount({
        path: world().at('share'),
        source: '//nas/a',
        type: 'cifs',
        options: `password=${vars['smb_password']}`,
        state: 'present',
        fstab: path(),
      }),
    ];
    const { said } = await deploy({ tasks }, { extra: `smb_password=${PASSWORD}` });
    assert.match(said, /all users can read .* credentials=FILE/);
    assert.equal(world().sh('cat f'), '');
  });

  it('does not hide a word that is also a name in the project', async () => {
    const vars = 'db_user: postgres, db_password: postgres';
    const { said, output } = await deploy({ tasks: [render('user = {{ db_user }}')] }, { vars });
    assert.deepEqual([said, mode()], ['', '644']);
    assert.match(output, /\+user = postgres/);
    world().sh('rm f');
    await deploy({ tasks: [render('password = {{ db_password }}')] }, { vars });
    assert.equal(mode(), '600');
  });

  it('is an ordinary value if publicVars lists it', async () => {
    const given = { vars: `map_token: ${PASSWORD}`, publicVars: ['map_token'] };
    const { output } = await deploy({ tasks: [render('{{ map_token }}')] }, given);
    assert.deepEqual([mode(), output.includes(PASSWORD)], ['644', true]);
  });

  it('makes a new file private after code has cut it', async () => {
    const tasks: Play['tasks'] = ({ vars }) => [
      file({ path: path(), content: String(vars['token']).slice(2) }),
    ];
    const { said } = await deploy({ tasks }, { extra: `token=${PASSWORD}` });
    assert.deepEqual([said, mode()], ['', '600']);
  });
});
