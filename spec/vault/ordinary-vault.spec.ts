import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import {
  action,
  defineRole,
  encryptVault,
  file,
  line,
  loadInventory,
  type Play,
  parseExtraVars,
  playSteps,
  type RunOptions,
  secret,
  secretEnv,
  sh,
  template,
  tree,
  withResult,
} from '../../lib/index.ts';
import { hider } from '../../lib/job/hidden.ts';
import { maskedDiff } from '../../lib/util/secrets/masked-diff.ts';
import { eachWorld } from '../features/undo/world.ts';

const vault = { passwords: ['example'] };
const VARS =
  'db_user: shop\ndb_password: k7-example\npin: 48151623\nstripe: sk-live-4711\nstage: production\nadmin_pass: admin\n';

describe('a vault with words and credentials @ci', () => {
  const world = eachWorld();
  const path = () => world().at('f');
  const mode = () => world().sh('stat -c %a f');
  const write = (name: string, text: string) => writeFileSync(world().at(name), text);
  const render = (text: string) => {
    write('f.j2', text);
    return [template({ path: path(), source: world().at('f.j2') })];
  };

  beforeEach(async () => {
    world().sh('mkdir group_vars');
    write('hosts.ini', '[staging]\nhere\n[prod]\nother\n[all:vars]\nansible_connection=local\n');
    write('group_vars/staging.yml', await encryptVault(VARS, vault));
    write('group_vars/prod.yml', await encryptVault('port: 443', { passwords: ['unknown'] }));
  });

  async function deploy(play: Partial<Play>, options: Partial<RunOptions> = {}, publicVars: string[] = []) {
    const inventory = await loadInventory(world().at('hosts.ini'), { vault, publicVars });
    const { events, said } = await world().run(
      { plays: [{ name: 'p', hosts: 'all', ...play }] },
      { inventory, limit: 'staging', diff: true, ...options },
    );
    const output = JSON.stringify(events);
    assert.doesNotMatch(output, /k7-example|48151623|sk-live|old-4711/i);
    return {
      said,
      output,
      diff: events.map((event) => (event.type === 'task' && event.diff) || '').join(''),
    };
  }

  it('runs a program with an encrypted argument that is no credential', async () => {
    write('group_vars/staging.yml', await encryptVault('domain: shop.example.org\n', vault));
    await deploy({
      tasks: ({ vars }) => [action({ title: 'link', run: sh`ln -s ${String(vars['domain'])} ${path()}` })],
    });
    assert.equal(world().sh('readlink f'), 'shop.example.org');
  });

  it('stays encrypted in a serialized host and in its copies', async () => {
    let json = '';
    let password: unknown;
    const exporting = playSteps('export', [
      ({ group }) => {
        const copies = group('staging').map((host) => ({ ...host, rack: 1 }));
        json = JSON.stringify([group('staging'), copies]);
        password = copies[0]?.vars['db_password'];
      },
    ]);
    await deploy({ roles: [exporting] });
    assert.match(json, /"name":"here".*"rack":1/);
    assert.doesNotMatch(json, /k7-example/);
    assert.equal(password, 'k7-example');
  });

  it('has maps whose missing keys are reported to code, but not to a template with a default', async () => {
    write('group_vars/staging.yml', await encryptVault('db: { password: k7-example, key: x }', vault));
    write('defaults.yml', 'db: { password: none, tls: true }');
    const common = { name: 'r', defaults: world().at('defaults.yml') };
    const reading = defineRole({ ...common, tasks: ({ vars }) => (Object(vars).db.tls ? render('') : []) });
    await assert.rejects(deploy({ roles: [reading()] }), /db.tls is read, but not set/);
    for (const role of [
      defineRole({ ...common, tasks: render('{{ db.tls | default(5) }}') }),
      defineRole({ name: 'r', defaults: { db: { tls: true } }, tasks: render('{{ db.tls | default(5) }}') }),
    ]) {
      await deploy({ roles: [role()] });
      assert.equal(world().sh('cat f; rm f'), '5');
    }
  });

  it('is not written by a later edit of a group', async () => {
    world().sh('echo old >f; chmod 644 f');
    const edit = (text: string) => line({ path: path(), line: text });
    const play: Partial<Play> = { tasks: ({ vars }) => [edit('a'), edit(`p=${vars['db_password']}`)] };
    assert.match((await deploy(play)).said, /all users can read/);
    assert.doesNotMatch(world().sh('cat f'), /p=/);
  });

  const unclear = (name: string) => new RegExp(`/f may have to be private, .* variable ${name}: set mode`);
  const readable = (name: string) =>
    new RegExp(`all users can read .* variable ${name}: .* add '${name}' to`);
  for (const [kind, text, before, after, error] of [
    ['file', 'Our workshop', '', '644', /^$/],
    ['file', 'user=shop', '', '', unclear('db_user')],
    ['file', 'user=shop', '644', '', readable('db_user')],
    ['file', 'Our production site', '', '', unclear('stage')],
    ['file', 'production', '', '', unclear('stage')],
    ['file', 'Ask the admin', '', '', unclear('admin_pass')],
    ['file', 'Ask the admin', '644', '', readable('admin_pass')],
    ['file', 'key=sk-live-4711', '', '', unclear('stripe')],
    ['file', 'mysql -pk7-example shop', '', '600', /^$/],
    ['file', 'p=k7-example', '644', '', readable('db_password')],
    ['file', 'p=k7-example', '640', '640', /^$/],
    ['file', 'user=shop', '600', '600', /^$/],
    ['line', 'user=shop', '', '', unclear('db_user')],
    ['line', 'p=admin', '', '', unclear('admin_pass')],
    ['template', 'Welcome to the shop', '', '644', /^$/],
    ['template', '{{ db_user | upper }}', '', '', unclear('db_user')],
    ['template', '{{ admin_pass }}', '644', '', readable('admin_pass')],
    ['template', '{{ db_user }}:{{ db_password | upper }}', '644', '', readable('db_password')],
    ['file', 'shop:k7-example', '644', '', readable('db_password')],
    ['template', 'code {{ pin }}', '644', '', readable('pin')],
  ] as const)
    it(`${after ? `uses mode ${after}` : 'asks for a mode'} for the ${kind} "${text}" in ${before ? `a ${before}` : 'a new'} file`, async () => {
      if (before) world().sh(`echo old >f; chmod ${before} f`);
      const tasks: Play['tasks'] = ({ vars }) => {
        assert.deepEqual(
          ['db_user', 'db_password', 'pin', 'stripe', 'stage', 'admin_pass'].map((name) => vars[name]),
          ['shop', 'k7-example', 48151623, 'sk-live-4711', 'production', 'admin'],
        );
        if (kind === 'template') return render(text);
        return [
          kind === 'file'
            ? file({ path: path(), content: text })
            : line({ path: path(), line: text, create: true }),
        ];
      };
      assert.match((await deploy({ tasks })).said, error);
      if (after) assert.deepEqual([mode(), (await deploy({ tasks })).said], [after, '']);
      else assert.equal(world().sh('cat f 2>/dev/null || :'), before && 'old');
    });

  it('removes access for others from a Secret with a symbolic mode', async () => {
    world().sh('echo old >f; chmod 644 f');
    await deploy({ tasks: [file({ path: path(), content: secret('k7-example'), mode: 'u+x' })] });
    assert.equal(mode(), '740');
  });

  it('does not make a role default secret that equals an encrypted word', async () => {
    const db = defineRole({
      name: 'app',
      defaults: { db_user: '', title: 'shop' },
      tasks: () => render('{{ title }}'),
    });
    await deploy({ roles: [db()] });
    assert.equal(mode(), '644');
  });

  it('neither masks nor protects the variables in publicVars', async () => {
    write('group_vars/all.yml', `env: !vault ${JSON.stringify(await encryptVault('production', vault))}`);
    const { said, diff } = await deploy({ tasks: render('{{ db_user }} {{ env }}') }, {}, ['db_user', 'env']);
    assert.deepEqual([said, mode()], ['', '644']);
    assert.match(diff, /^\+shop production$/m);
  });

  for (const [name, tasks] of Object.entries<NonNullable<Play['tasks']>>({
    template: () => render('{{ secrets.domain }}'),
    file: ({ vars }) => [file({ path: path(), content: JSON.stringify(vars['secrets']) })],
  }))
    it(`keeps the mode when ${name} writes secrets.domain, and fails unless publicVars lists the map`, async () => {
      write('group_vars/all.yml', await encryptVault('secrets: { domain: www.example.org }', vault));
      assert.deepEqual([(await deploy({ tasks }, {}, ['secrets'])).said, mode()], ['', '644']);
      write('f', 'old');
      assert.match((await deploy({ tasks })).said, readable('secrets.domain'));
      assert.equal(mode(), '644');
    });

  for (const map of ['secrets', 'passwords'])
    it(`asks for a mode for a plain word under any key of ${map}`, async () => {
      write('group_vars/all.yml', await encryptVault(`${map}: { anna: hunter }`, vault));
      const tasks: Play['tasks'] = ({ vars }) => [file({ path: path(), content: JSON.stringify(vars[map]) })];
      assert.match((await deploy({ tasks })).said, unclear(`${map}.anna`));
    });

  it('names the !secret variable that a template would make public', async () => {
    write('group_vars/all.yml', 'maps: { api_key: !secret k7-example }');
    world().sh('echo old >f; chmod 644 f');
    assert.match(
      (await deploy({ tasks: render('key={{ maps.api_key }}') })).said,
      /all users can read .* the secret variable maps.api_key: set mode/,
    );
  });

  it('notices a plain word that a template reads from a role variable', async () => {
    const app = defineRole({ name: 'app', defaults: { stage: '' }, tasks: () => render('{{ stage }}!') });
    assert.match((await deploy({ roles: [app()] })).said, unclear('stage'));
  });

  it('hides the old password that a line replaces in a world-readable file', async () => {
    write('f', 'relay old-4711\n');
    const { diff } = await deploy({
      tasks: ({ vars }) => [
        line({ path: path(), match: /^relay/, line: `relay ${vars['db_password']}`, mode: '0644' }),
      ],
    });
    assert.match(diff, /^-relay \*{3}$/m);
  });

  it('hides the first word of a passphrase that is the only line of a template', async () => {
    world().sh('umask 077; echo correct horse >f');
    assert.match((await deploy({ tasks: render('{{ db_password }}\n') })).diff, /^-\*{3}$/m);
  });

  it('fails when code compares a !vault value with a string', async () => {
    write('group_vars/all.yml', `state: !vault ${JSON.stringify(await encryptVault('on', vault))}`);
    const tasks: Play['tasks'] = ({ vars }) => render(vars['state'] === 'on' ? 'a' : 'b');
    await assert.rejects(deploy({ tasks }), /the variable state is a Secret/);
    await assert.rejects(deploy({ tasks }), { why: 'this breaks the rule compared-secret' });
    await deploy({ tasks, allow: ['compared-secret'] });
  });

  it('masks unread values in output, but not in the result that code gets', async () => {
    write('f', 'k7-example sk-live-4711');
    const results: string[] = [];
    const task = withResult(action({ title: 'read', run: sh`cat ${path()}` }), ({ stdout }) => {
      results.push(stdout);
      return [];
    });
    await deploy({ tasks: task });
    assert.equal(results[0], 'k7-example sk-live-4711');
  });

  it('stores the names and ordinary values of a command line, but no credential', async () => {
    const kept = ['app=shop', 'version=1.4.2', 'site=www.example.org', 'admin=1', '--admin-port'];
    const masked = {
      'a=k7-example': 'a=***',
      'admin_token=admin_2:x': 'admin_token=***',
      'api_token=version=7x': 'api_token=***',
      'url=db://u:admin@h': 'url=db://u:***@h',
      '{"admin": "k7-example"}': '{"admin": "***"}',
    };
    const args = [...kept, ...Object.keys(masked)];
    const extraVars = await parseExtraVars(args.filter((arg) => !arg.startsWith('-')));
    const simple = await parseExtraVars(['dir=/srv/admin']);
    let stored: string[] = [];
    const store = withResult(action({ title: 'wait', run: sh`:` }), () => {
      stored = args.map(hider({ plays: [] }, extraVars));
      stored.push(hider({ plays: [] }, simple)('dir=/srv/admin'));
      return [];
    });
    const tasks = [
      ...render('p={{ db_password }}\nversion={{ version }}\n{{ site }}\n{{ db_user }}\n'),
      ...store,
    ];
    await deploy({ tasks }, { extraVars });
    assert.deepEqual(stored, [...kept, ...Object.values(masked), 'dir=/srv/admin']);
  });

  it('masks a word in an error, but not within the name of a variable or an option', async () => {
    const tasks = () => {
      throw new Error('set admin_port or --admin-port for u:admin@h, -padmin and x_k7-example');
    };
    await assert.rejects(deploy({ tasks }), /admin_port or --admin-port for u:\*{3}@h, -p\*{3} and x_\*{3}/);
  });

  it('requires the password of a group whose hosts or variables are used', async () => {
    await assert.rejects(deploy({ tasks: render('a') }, { limit: 'all' }), /no vault password decrypts/);
    await assert.rejects(
      deploy({ tasks: render('{{ hostvars.other.port | default(80) }}') }),
      /no vault password decrypts/,
    );
  });

  it('reports the missing password file of a vault id only when it is needed', async () => {
    world().sh('umask 077; echo example >key');
    const vaultIds = [`prod@${world().at('missing')}`, `staging@${world().at('key')}`];
    const { hosts } = await loadInventory(world().at('hosts.ini'), { vault: { vaultIds } });
    assert.equal(hosts.get('here')?.vars['pin'], 48151623);
    assert.throws(() => hosts.get('other')?.vars['port'], /missing/);
  });

  const OLD = 'PORT=1\nPAYMENT=old-4711\n';
  for (const [name, tasks] of Object.entries({
    template: () => render('PORT=1\n'),
    line: () => [line({ path: path(), match: /^PAY/, state: 'absent' })],
    tree: () => [tree({ path: world().root, source: world().at('source') })],
  }))
    it(`names a setting that ${name} removes from a private file, without its value`, async () => {
      write('f', OLD);
      world().sh('chmod 640 f; mkdir source; echo PORT=1 >source/f');
      const { diff, output } = await deploy({ tasks }, { scripts: true });
      assert.match(diff, /^-PAYMENT=\*\*\*$/m);
      assert.ok(!output.includes(btoa(OLD)));
    });

  it('shows which settings change in a template with a credential', async () => {
    write('f', OLD);
    world().sh('chmod 640 f');
    const { diff } = await deploy({ tasks: render('PORT=2\nPAYMENT={{ db_password | upper }}\n') });
    assert.deepEqual(diff.split('\n').slice(3), [
      '-PORT=1',
      '-PAYMENT=***',
      '+PORT=2',
      '+PAYMENT=*** (changed)',
    ]);
  });

  for (const check of [true, false])
    it(`shows the literal text of a template with a credential in a ${check ? 'dry' : 'real'} run`, async () => {
      const tasks = render(
        'type master;\nkey "{{ db_password | upper }}";\nzone {{ inventory_hostname }}\ntype master;\n',
      );
      const lines = async () => (await deploy({ tasks }, { check, scripts: true })).diff.split('\n').slice(3);
      const added = ['+key "***";', '+zone here', '+type master;'];
      assert.deepEqual(await lines(), ['+type master;', ...added]);
      write('f', 'type master;\nauth old-4711\n');
      world().sh('chmod 640 f');
      assert.deepEqual(await lines(), [' type master;', '-auth ***', ...added]);
    });

  it('masks the secret lines that a validator prints, and all lines with secret: true', async () => {
    write('f.j2', 'type master;\nkey {{ db_password | upper }}\n');
    for (const secret of [false, true]) {
      const task = template({
        path: path(),
        source: world().at('f.j2'),
        secret,
        validate: (file) => sh`! cat ${file}`,
      });
      assert.equal((await deploy({ tasks: [task] })).output.includes('type master'), !secret);
    }
  });

  /** Runs a program in a new process, because other specs in this process may have patched the global objects. */
  function outputOf(tasks: string): string {
    write(
      'program.mjs',
      `import { file, loadInventory, run, Secret } from '${new URL('../../dist/lib/index.js', import.meta.url)}';
const { log } = console;
const inventory = await loadInventory('hosts.ini', ${JSON.stringify({ vault })});
await run(
  { plays: [{ name: 'p', hosts: 'all', tasks({ vars }) { ${tasks} } }] },
  { inventory, limit: 'staging', onEvent: (event) => log(JSON.stringify(event)) },
);
log('patched:', console.log !== log, 'reveal' in String.prototype);`,
    );
    return world().sh(`'${process.execPath}' program.mjs 2>&1`);
  }

  it('masks console.log during a run, and leaves no patch behind', () => {
    const output = outputOf(`
      console.log('log', vars.db_password);
      console.warn('warn', vars.db_password);
      console.dir([vars.db_password], { depth: null });
      return [file({ path: '${path()}', content: vars.db_user, mode: '0644' })];`);
    assert.ok(output.includes("log ***\nwarn ***\n[ '***' ]\n"), output);
    assert.doesNotMatch(output, /k7-example/);
    assert.match(output, /^patched: false false$/m);
    assert.equal(world().sh('cat f'), 'shop');
  });

  it('does not patch strings', () => {
    const content = "[vars.db_user instanceof Secret, 'reveal' in String.prototype].join(' ')";
    outputOf(`return [file({ path: '${path()}', content: ${content} })];`);
    assert.equal(world().sh('cat f'), 'false false');
  });
});

describe('a removed line of a private file @ci', () => {
  for (const [path, before, shown] of [
    ['crontab', '*/5 3 * * * /usr/bin/curl -H "Bearer abc" https://a/b', '*/5 3 * * * /usr/bin/curl -H "***'],
    ['/etc/redis.conf', 'requirepass 4711', 'requirepass ***'],
    ['/etc/redis.conf', 'maxmemory 2gb', 'maxmemory 2gb'],
    ['/etc/redis.conf', 'requirepass 12s', 'requirepass ***'],
    ['/srv/wp-config.php', "define('DB_PASSWORD', '4711');", "define('DB_PASSWORD', '***;"],
    ['/srv/config.php', "$dbpass = '4711';", "$dbpass = '***';"],
    ['/etc/app.json', '  "stripe": "abc",', '  "stripe": "***",'],
    ['/root/.netrc', 'machine db password 4711', 'machine ***'],
    ['/etc/key.pem', 'AbCdEf==', '***'],
    ['/etc/sudoers.d/app', 'deploy ALL=(app) ALL', 'deploy ALL=(app) ALL'],
  ] as const)
    it(`is shown as ${shown}`, () => {
      const diff = maskedDiff({ path, before: `${before}\n`, after: '', isPrivate: true }, false);
      assert.equal(diff.split('\n').at(-1), `-${shown}`);
    });
});

describe('the diff of a world-readable file @ci', () => {
  for (const shown of [
    'requirepass ***',
    '  auth_pass ***',
    'password   ***',
    'db_password = ***',
    'use_password = no',
    'mysqldump -u shop -p***',
    'mysql shop && mkdir -pv /backup',
    'docker run --name mysql -p 3306:3306',
    'sshpass -p ***',
    'curl -s -u ci:***',
    'app login --token ***',
    'curl https://hooks.example.org/***',
    'curl https://example.org/api/webhooks/***',
    'MYSQL_PWD=***',
    'Environment="MAIL=***"',
    'export MAIL=***',
    'Environment="RAILS_ENV=production" "DB=db1.example.org:5432" "HOME=/srv/app1"',
    'UUID=0a1b-2c3d / ext4',
    "define( 'DB_PASSWORD', ***",
    '<password>***',
    'proxy_set_header Authorization "Bearer ***',
    'proxy_pass http://app;',
    'password required pam_unix.so',
    'password include system-auth',
  ])
    it(`shows a removed line as ${shown}`, () => {
      const diff = maskedDiff({ before: `${shown.replace('***', 'old-4711')}\n`, after: '' }, false);
      assert.equal(diff.split('\n').at(-1), `-${shown}`);
    });

  it('hides the old and the new private key', () => {
    const pem = (data: string) => `-----BEGIN PRIVATE KEY-----\n${data.repeat(16)}\n`;
    const diff = maskedDiff({ before: pem('Ab+1'), after: pem('Cd/2') }, false);
    assert.deepEqual(diff.split('\n').slice(-2), ['-***', '+***']);
  });
});

describe('secretEnv for Docker @ci', () => {
  const docker = (value: string) => secretEnv({ A: secret(value) }, { format: 'docker' }).reveal();
  it('writes no quotes', () => assert.equal(docker("it's $a"), "A=it's $a\n"));
  it('rejects a line break', () => assert.throws(() => docker('a\nb'), /line break/));
});

describe('secretEnv for Compose @ci', () => {
  it('escapes what Compose would interpret', () =>
    assert.equal(
      secretEnv({ A: secret('$a`"\n\\') }, { format: 'compose' }).reveal(),
      'A="$$a`\\"\\n\\\\"\n',
    ));
});
