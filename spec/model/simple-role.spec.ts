import assert from 'node:assert/strict';
import { z } from 'zod';
import {
  connectLocal,
  definePlaybook,
  defineRole,
  file,
  parseExtraVars,
  parseInventory,
  prepare,
  type Role,
  type RoleDefinition,
  type RoleUse,
  run,
  Secret,
  secret,
  step,
  type Value,
  type VarsSchema,
} from '../../lib/index.ts';
import { assertRefused, layOut } from '../../lib/testing/index.ts';

const hosts = (vars = '') =>
  parseInventory(`all:\n  hosts: { h: }\n  vars:\n${vars.replaceAll(/^/gm, '    ')}\n`, 'hosts.yml');

/** Compiles only if the types are equal. */
const same = <A, B>(_proof: [A, B] extends [B, A] ? true : never) => {};

let seen: unknown;
const see = (vars: unknown) => {
  seen = vars;
  return [];
};

async function varsOf(use: RoleUse, vars = '', ...extra: readonly string[]): Promise<unknown> {
  seen = undefined;
  const playbook = definePlaybook({ plays: [{ name: 'p', hosts: 'all', roles: [use] }] });
  await prepare(playbook, { inventory: hosts(vars), extraVars: await parseExtraVars(extra) });
  return seen;
}

describe('a role with only defaults and tasks', () => {
  const web = defineRole({
    name: 'web',
    defaults: {
      web_port: 80,
      web_tls: { enabled: false, port: 443 },
      web_sites: [{ name: 'a' }, { name: 'b', alias: 'c' }],
      web_env: {},
      web_kernel: { 'vm.swappiness': 1 },
      web_more: [],
      web_user: null,
    },
    tasks: ({ vars }) => {
      same<typeof vars.web_port, number>(true);
      same<typeof vars.web_tls.enabled, boolean>(true);
      same<typeof vars.web_more, readonly Value[]>(true);
      same<typeof vars.web_user, Value>(true);
      same<(typeof vars.web_sites)[number]['alias'], string | undefined>(true);
      return see(vars);
    },
  });

  it('gives its tasks variables and facts', async () => {
    const role = defineRole({
      name: 'web',
      defaults: { web_port: 80 },
      tasks: ({ vars, facts }) => [
        file({ path: `/nonexistent/${vars.web_port}-${facts.cpu.count > 0}`, content: '' }),
      ],
    });
    const playbook = definePlaybook({ plays: [{ name: 'p', hosts: 'all', roles: [role()] }] });
    const titles = new Set<string>();
    await run(playbook, {
      inventory: hosts('web_port: 81'),
      check: true,
      connect: async () => connectLocal(),
      onEvent: (event) => void ('task' in event && titles.add(JSON.stringify(event.task))),
    });
    assert.match([...titles].join(), /file \/nonexistent\/81-true/);
    const laidOut = await layOut(role(), { inventory: hosts(), facts: { cpu: { count: 0, model: '' } } });
    assert.deepEqual(laidOut.titles, { h: ['file /nonexistent/80-false'] });
    await assert.rejects(layOut(role(), { inventory: hosts() }), /reads facts\.cpu/);
  });

  it('takes any value where a default says nothing', async () => {
    const vars = 'web_env: {A: [1]}\nweb_more: [1, x]\nweb_user: ann\nweb_kernel: {fs.x: 2}\nweb_host: own';
    assert.deepEqual(await varsOf(web({ web_sites: [{ name: 'x' }] }), vars, 'web_port=1.5'), {
      web_port: 1.5,
      web_tls: { enabled: false, port: 443 },
      web_sites: [{ name: 'x' }],
      web_env: { A: [1] },
      web_kernel: { 'fs.x': 2 },
      web_more: [1, 'x'],
      web_user: 'ann',
    });
  });

  it('keeps the text of a value without a type, unless JSON has the same', async () => {
    const user = async (use: RoleUse, ...extra: string[]) => Object(await varsOf(use, '', ...extra)).web_user;
    assert.equal(await user(web(), 'web_user=3.10'), '3.10');
    assert.equal(await user(web(), 'web_user=3'), 3);
    assert.equal(await user(web({ web_user: secret('1e5') })), '1e5');
  });

  for (const [vars, what, next, line] of [
    ['web_port: http', 'web_port of role web must be number', 'correct', 4],
    ['web_prot: 81', 'unknown variable web_prot', '"web_port"', 4],
    ['web_tls:\n  enabled: true\n  port: https', 'web_tls.port of role web must be number', 'correct', 6],
    ['web_sites:\n- name: a\n- 5', 'web_sites.1 of role web must be object', 'write a map', 6],
  ] as const)
    it(`refuses ${JSON.stringify(vars)} at its line`, () =>
      assertRefused(() => varsOf(web(), vars), { what, next, where: { line } }));

  it('accepts other keys in a map, and requires none', async () => {
    const given = { web_tls: { port: 8443, ciphers: 'HIGH' }, web_sites: [{ root: '/srv' }] };
    for (const vars of [await varsOf(web(given)), await varsOf(web(), JSON.stringify(given))]) {
      const { web_tls, web_sites } = Object(vars);
      assert.deepEqual({ web_tls, web_sites }, given);
    }
    // @ts-expect-error a known key keeps its type
    await assertRefused(() => varsOf(web({ web_tls: { port: 'x' } })), { what: 'must be number' });
  });

  it('has types that refuse a wrong value of a playbook, and so does a run', async () => {
    // @ts-expect-error a number
    await assertRefused(() => varsOf(web({ web_port: 'x' })), { what: 'must be number' });
    // @ts-expect-error no such variable
    await assertRefused(() => varsOf(web({ web_prot: 1 })), { what: 'unknown variable web_prot' });
  });

  it('keeps a variable secret whose default is one, also in the templates of the inventory', async () => {
    const db = defineRole({
      name: 'db',
      defaults: { db_password: secret('none'), db_url: secret('') },
      tasks: ({ vars }) => see([vars.db_password instanceof Secret, vars.db_url.reveal()]),
    });
    assert.deepEqual(await varsOf(db({ db_password: 'hush' }), 'db_url: "u:{{ db_password }}"'), [
      true,
      'u:hush',
    ]);
  });

  it('gives its variables to other roles', async () => {
    const other = defineRole({
      name: 'other',
      tasks: (host) => see(host.setting(web.definition, 'web_port') + 1),
    });
    assert.equal(await varsOf(other()), 81);
  });

  it('gives named steps their types, and may be defined by a generic function', async () => {
    const make = <S extends VarsSchema>(definition: RoleDefinition<S>): Role<S> => defineRole(definition);
    const role = defineRole({
      name: 'a',
      defaults: { a_port: 1 },
      steps: [
        step(
          'look',
          () =>
            ({ vars }) =>
              see(vars.a_port + 1),
        ),
      ],
    });
    assert.equal(await varsOf(make(role.definition)()), 2);
  });

  it('refuses parts of the wrong kind where it is defined', async () => {
    const define = defineRole as (role: object) => unknown;
    await assertRefused(() => define({}), { what: 'needs a name' });
    await assertRefused(() => define({ name: 'a', vars: { a_port: 80 } }), { next: 'defaults: {' });
    await assertRefused(() => define({ name: 'a', varsFiles: [1] }), { what: 'varsFiles of role a' });
  });
});

describe('a schema of a role', () => {
  const proxy = defineRole({
    name: 'proxy',
    defaults: { listen: 80 },
    vars: {
      type: 'object',
      properties: {
        listen: { type: ['integer', 'string'] },
        free: { type: 'object' },
        auth: {
          anyOf: [
            { const: 'none' },
            {
              type: 'object',
              additionalProperties: false,
              required: ['password'],
              properties: {
                password: { type: 'string', format: 'secret' },
                realm: { type: 'string', default: 'shop' },
              },
            },
          ],
        },
      },
    },
    tasks: ({ vars: { listen, free, auth } }) => {
      same<typeof listen, number | string>(true);
      return see([listen, free, typeof auth === 'object' ? [auth.password.reveal(), auth.realm] : auth]);
    },
  });

  it('may have unions and free objects', async () => {
    assert.deepEqual(await varsOf(proxy(), 'auth: none'), [80, undefined, 'none']);
    assert.deepEqual(await varsOf(proxy(), 'listen: 443 ssl\nfree: {a: [1]}\nauth: {password: hush}'), [
      '443 ssl',
      { a: [1] },
      ['hush', 'shop'],
    ]);
    for (const [text, value] of [
      ['81', 81],
      ['true', 'true'],
      ['1.0', '1.0'],
    ])
      assert.deepEqual(await varsOf(proxy(), '', `listen=${text}`), [value, undefined, undefined]);
  });

  for (const [vars, what] of [
    ['listen: [80]', 'listen of role proxy must be integer or string'],
    ['auth: basic', 'auth of role proxy must be "none" or object'],
    ['auth: {pasword: x}', 'auth.pasword of role proxy is an unknown key'],
    ['auth: {password: x, realm: 1}', 'auth.realm of role proxy must be string'],
  ] as const)
    it(`says what a union lacks in ${vars}`, () => assertRefused(() => varsOf(proxy(), vars), { what }));

  describe('from Zod', () => {
    const user = z.object({ name: z.string(), limit: z.int().default(10) }).meta({ id: 'user' });
    const db = defineRole({
      name: 'db',
      vars: z.object({
        db_port: z
          .int()
          .refine((port) => port !== 22, 'that is the port of SSH')
          .default(5432),
        db_owner: user.nullable(),
        db_mail: z.email().optional(),
      }),
      tasks: ({ vars }) => {
        same<typeof vars.db_port, number>(true);
        return see(vars);
      },
    });

    it('gives types and defaults', async () => {
      assert.deepEqual(await varsOf(db(), 'db_owner: {name: ann}\ndb_mail: a@example.org'), {
        db_port: 5432,
        db_owner: { name: 'ann', limit: 10 },
        db_mail: 'a@example.org',
      });
    });

    for (const [vars, what] of [
      ['', 'needs the variable db_owner'],
      ['db_owner: {name: ann, limt: 1}', 'db_owner.limt of role db is an unknown key'],
      ['db_owner:\ndb_port: 22', 'variable db_port of role db: that is the port of SSH'],
    ] as const)
      it(`refuses: ${what}`, () => assertRefused(() => varsOf(db(), vars), { what }));

    it('is refused if it converts values', () =>
      assertRefused(() => defineRole({ name: 'a', vars: z.object({ a: z.string().transform(Number) }) }), {
        what: "can't be converted",
      }));
  });
});
