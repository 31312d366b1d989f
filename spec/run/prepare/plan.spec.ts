import assert from 'node:assert/strict';
import { featuresWith } from '../../../lib/features/index.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import type { ExtraVars } from '../../../lib/inventory/vars/extra-vars.ts';
import { guardVars } from '../../../lib/inventory/vars/templates.ts';
import type { Play, PlayHost } from '../../../lib/model/play.ts';
import { defineRole, type RoleUse } from '../../../lib/model/role.ts';
import type { Selection } from '../../../lib/run/options.ts';
import { type PlannedPlay, plan } from '../../../lib/run/prepare/plan.ts';
import { checkSteps } from '../../../lib/run/prepare/steps/check-steps.ts';
import { PlayError } from '../../../lib/util/errors.ts';
import { Mistakes } from '../../../lib/util/mistakes.ts';
import { Secret, secret } from '../../../lib/util/secrets/secret.ts';

const inventory = parseInventory(
  `all:
  vars:
    web_port: 1000
  children:
    web:
      hosts:
        web[1:5]:
      vars:
        web_mode: fast
    db:
      hosts:
        db1:
          web_port: 2000
`,
  'hosts.yml',
);

const web = defineRole({
  name: 'web',
  description: 'd',
  prefix: 'web_',
  vars: {
    type: 'object',
    additionalProperties: false,
    required: ['web_mode'],
    properties: {
      web_mode: { type: 'string', enum: ['fast', 'safe'], description: 'how it works' },
      web_port: { type: 'integer', default: 80, minimum: 1, description: 'its port' },
      web_open: { type: 'boolean', default: false, description: 'for all' },
      web_names: { type: 'array', items: { type: 'string' }, default: ['a'], description: 'names' },
      web_password: { type: 'string', format: 'secret', description: 'a password' },
      web_users: {
        type: 'array',
        description: 'accounts',
        items: {
          type: 'object',
          additionalProperties: false,
          required: ['name'],
          properties: { name: { type: 'string' }, password: { type: 'string', format: 'secret' } },
        },
      },
    },
  },
  steps: [() => () => []],
});

const noExtra: ExtraVars = { vars: {}, loose: new Set() };
const loose = (vars: Readonly<Record<string, string>>): ExtraVars => ({
  vars,
  loose: new Set(Object.keys(vars)),
});

function planned(
  play: Partial<Play>,
  { extra = noExtra, ...selection }: Selection & { extra?: ExtraVars } = {},
): PlannedPlay {
  const [first] = plan({ plays: [{ name: 'p', hosts: 'web', ...play }] }, inventory, extra, selection);
  assert.ok(first);
  return first;
}

function batches(serial: Play['serial'], limit?: string): string[][] {
  return planned({ ...(serial === undefined ? {} : { serial }) }, { limit }).batches.map((batch) =>
    batch.map(({ name }) => name.slice(3)),
  );
}

function vars(use: RoleUse, host = 'web1', extra = noExtra) {
  const { roles } = planned({ hosts: 'all', roles: [use] }, { extra });
  return roles[0]?.vars.get(host) ?? {};
}

function mistake(act: () => unknown): PlayError {
  try {
    act();
  } catch (error) {
    assert.ok(error instanceof PlayError, String(error));
    assert.equal(error.kind, 'input');
    return error;
  }
  throw new Error('nothing was wrong');
}

const ok = { web_mode: 'safe' } as const;

describe('plan', () => {
  describe('serial', () => {
    it('defaults to one batch', () => {
      assert.deepEqual(batches(undefined), [['1', '2', '3', '4', '5']]);
    });

    it('accepts a number, also as a string or larger than the number of hosts', () => {
      assert.deepEqual(batches(2), [['1', '2'], ['3', '4'], ['5']]);
      assert.deepEqual(batches('2'), [['1', '2'], ['3', '4'], ['5']]);
      assert.deepEqual(batches(9), [['1', '2', '3', '4', '5']]);
    });

    it('accepts a percentage, rounded down, but at least one host', () => {
      assert.deepEqual(batches('50%'), [['1', '2'], ['3', '4'], ['5']]);
      assert.equal(batches('1%').length, 5);
      assert.equal(batches('100%').length, 1);
    });

    it('accepts a list of sizes, and repeats the last one', () => {
      assert.deepEqual(batches([1, '50%']), [['1'], ['2', '3'], ['4', '5']]);
      assert.deepEqual(batches([3, 1]), [['1', '2', '3'], ['4'], ['5']]);
    });

    it('applies percentages to the hosts within the limit', () => {
      assert.deepEqual(batches('50%', 'web1,web4'), [['1'], ['4']]);
    });

    for (const size of [0, -1, 1.5, 'many', '%', '-5%']) {
      it(`refuses ${size}`, () => {
        assert.match(mistake(() => batches(size)).what, /serial must be a positive number or a percentage/);
      });
    }
  });

  describe('hosts', () => {
    const names = (play: Partial<Play>, selection: Selection = {}) =>
      planned(play, selection).hosts.map(({ name }) => name);

    it('keep the order of the play, not of the limit', () => {
      assert.deepEqual(names({ hosts: 'db,web' }, { limit: 'web3,db1,web1' }), ['db1', 'web1', 'web3']);
    });

    it('outside the limit are still known', () => {
      assert.equal(planned({}, { limit: 'web2' }).allHosts.length, 5);
    });

    it('are required: a limit that matches none is refused', () => {
      assert.match(mistake(() => planned({}, { limit: 'web9' })).next ?? '', /did you mean "web/);
      assert.match(mistake(() => planned({}, { limit: 'db1' })).what, /matches no host of any play/);
    });

    it('of an unknown group are refused, with a suggestion', () => {
      const error = mistake(() => planned({ hosts: 'webb' }));
      assert.match(error.what, /no host or group is called "webb"/);
      assert.match(error.next ?? '', /did you mean "web"/);
    });

    it('are refused with the place of the mistake in their pattern', () => {
      assert.equal(mistake(() => planned({ hosts: 'all:!wbe*' })).where.file, 'hosts of play "p"');
      assert.equal(mistake(() => planned({}, { limit: 'all:!wbe*' })).where.file, '--limit');
      const plays = [{ name: 'p', hosts: 'web' }];
      const lock = { name: 'l', hosts: 'wbe' };
      const error = mistake(() => plan({ plays, lock }, inventory, noExtra, {}));
      assert.equal(error.where.file, 'hosts of the lock "l"');
    });

    describe('in an inventory with an empty group', () => {
      const sparse = parseInventory(
        'all:\n  children:\n    web: { hosts: { web1: } }\n    spares:\n    old: { hosts: }\n    none: { hosts: {} }\n',
        'hosts.yml',
      );
      const warningsOf = (plays: readonly Partial<Play>[], lock?: string) => {
        const texts: string[] = [];
        const full = plays.map((play, i) => ({ name: `p${i + 1}`, hosts: 'web', tasks: () => [], ...play }));
        const playbook = { plays: full, ...(lock === undefined ? {} : { lock: { name: 'l', hosts: lock } }) };
        const left = plan(playbook, sparse, noExtra, {}, (text) => texts.push(text));
        return [left.map(({ name }) => name).join(), ...texts];
      };

      it('are missing in some plays: each gets a warning with the reason', () => {
        assert.deepEqual(warningsOf([{}, { hosts: 'spares' }, { hosts: 'web:!all' }, { hosts: 'z*' }]), [
          'p1',
          'play "p2" has no hosts: the group spares (hosts.yml:4:5) has no hosts',
          'play "p3" has no hosts: "web:!all" matches no host',
          'play "p4" has no hosts: "z*" in a host pattern matches nothing: it matches no name of a host or group',
        ]);
        assert.deepEqual(warningsOf([{ hosts: 'web,z*' }]), [
          'p1',
          'hosts of play "p1": "z*" in a host pattern matches nothing: it matches no name of a host or group',
        ]);
        assert.deepEqual(warningsOf([{ hosts: 'all:!spares' }]), ['p1']);
      });

      it('are not expected in a group with `hosts: {}`, so there is no warning', () => {
        assert.deepEqual(warningsOf([{}, { hosts: 'none' }]), ['p1']);
        assert.equal(warningsOf([{}, { hosts: 'none,old' }]).length, 2);
        assert.match(mistake(() => warningsOf([{}, { hosts: 'nonee' }])).what, /no host or group is called/);
      });

      it('are required in at least one play', () => {
        const error = mistake(() => warningsOf([{ hosts: 'spares' }, { hosts: 'old' }]));
        assert.equal(error.what, 'nothing to do: no play has hosts');
        assert.match(error.why ?? '', /play "p1": the group spares .*\nplay "p2": the group old/);
      });

      it('are missing for a lock: it gets a warning', () => {
        assert.match(
          warningsOf([{}], 'spares')[1] ?? '',
          /the lock "l" has no effect.*spares \(hosts\.yml:4:5\)/,
        );
        assert.deepEqual(warningsOf([{}], 'web'), ['p1']);
      });

      it('have nothing to do in a play: it gets a warning', () => {
        for (const play of [{ tasks: undefined as never }, { tasks: [], roles: [], gates: [] }])
          assert.match(warningsOf([play])[1] ?? '', /play "p1" has no roles, tasks or gates/);
        assert.deepEqual(warningsOf([{ tasks: [], gates: [{ name: 'g', check: () => [] }] }]), ['p1']);
      });
    });

    it('are missing because of the limit: the play is skipped', () => {
      const plays = [
        { name: 'a', hosts: 'web' },
        { name: 'b', hosts: 'db' },
      ];
      assert.deepEqual(
        plan({ plays }, inventory, noExtra, { limit: 'db1' }).map(({ name }) => name),
        ['b'],
      );
    });
  });

  describe('roles', () => {
    it('can be selected by name; an unknown name is refused with a suggestion', () => {
      assert.equal(planned({ roles: [web(ok)] }, { roles: ['web'] }).roles.length, 1);
      assert.match(
        mistake(() => planned({ roles: [web(ok)] }, { roles: ['webb'] })).next ?? '',
        /did you mean "web"/,
      );
      assert.match(mistake(() => planned({}, { roles: ['x'] })).next ?? '', /roles are: none/);
    });

    it('have their name in errors of validate', () => {
      const strict = defineRole({
        ...web.definition,
        validate(hosts) {
          throw new Error(`${hosts.length} hosts are too few`);
        },
      });
      const error = mistake(() => planned({ roles: [strict(ok)] }));
      assert.deepEqual([error.what, error.where.role], ['5 hosts are too few', 'web']);
    });

    it('keep the fields why and next of errors in validate', () => {
      const strict = defineRole({
        ...web.definition,
        validate() {
          throw new PlayError({ kind: 'failed', what: 'no', why: 'because', next: 'type this' });
        },
      });
      const error = mistake(() => planned({ roles: [strict(ok)] }));
      assert.deepEqual([error.why, error.next, error.where.role], ['because', 'type this', 'web']);
    });
  });

  describe('variables', () => {
    it('come from -e, then the playbook, then the inventory, then defaults', () => {
      assert.equal(vars(web(ok))['web_port'], 1000);
      assert.equal(vars(web(ok), 'db1')['web_port'], 2000);
      assert.equal(vars(web({ ...ok, web_port: 3000 }), 'db1')['web_port'], 3000);
      assert.equal(
        vars(web({ ...ok, web_port: 3000 }), 'db1', loose({ web_port: '4000' }))['web_port'],
        4000,
      );
      assert.deepEqual(vars(web(ok))['web_names'], ['a']);
      assert.equal(vars(web({ ...ok, web_port: undefined }))['web_port'], 1000);
    });

    it('set with key=value are converted to the type in the schema', () => {
      const given = vars(
        web(),
        'web1',
        loose({ web_open: 'true', web_names: '["x"]', web_mode: 'safe', web_password: '0123' }),
      );
      assert.deepEqual([given['web_open'], given['web_names'], given['web_mode']], [true, ['x'], 'safe']);
      assert.equal((given['web_password'] as Secret).reveal(), '0123');
      assert.equal(vars(web(ok), 'web1', loose({ web_open: 'false' }))['web_open'], false);
    });

    it('set as JSON keep their types', () => {
      const error = mistake(() => vars(web(ok), 'web1', { vars: { web_port: '80' }, loose: new Set() }));
      assert.match(error.what, /web_port of role web must be integer/);
    });

    it('are separate objects for each host', () => {
      const { roles } = planned({ roles: [web(ok)] });
      const [one, two] = [...(roles[0]?.vars.values() ?? [])];
      assert.notEqual(one?.['web_names'], two?.['web_names']);
    });

    it('are wrapped if they are secret, at any depth and from any source', () => {
      const users = [
        { name: 'ann', password: 'hunter22' },
        { name: 'bob', password: secret('hunter33') },
        { name: 'cy' },
      ];
      const given = vars(web({ ...ok, web_password: secret('hunter44'), web_users: users as never }));
      assert.ok(given['web_password'] instanceof Secret);
      const [ann, bob, cy] = given['web_users'] as { name: string; password?: Secret }[];
      assert.equal(ann?.password?.reveal(), 'hunter22');
      assert.equal(bob?.password?.reveal(), 'hunter33');
      assert.deepEqual(cy, { name: 'cy' });
      assert.doesNotMatch(JSON.stringify(given), /hunter/);
    });

    it('are refused with their place if they are invalid, without showing secrets', () => {
      const wrong = parseInventory(
        'all:\n  hosts:\n    h:\n      web_mode: fast\n      web_port: "x"\n',
        'hosts.yml',
      );
      const error = mistake(() =>
        plan({ plays: [{ name: 'p', hosts: 'h', roles: [web()] }] }, wrong, noExtra, {}),
      );
      assert.match(error.what, /variable web_port of role web must be integer/);
      assert.match(error.why ?? '', /it is "x"; its port/);
      assert.deepEqual([error.where.host, error.where.file, error.where.line], ['h', 'hosts.yml', 5]);

      assert.equal(mistake(() => vars(web({ ...ok, web_port: 0 }))).where.file, 'the playbook');
      assert.equal(mistake(() => vars(web(ok), 'web1', loose({ web_port: 'x' }))).where.file, '-e');
      assert.match(
        mistake(() => vars(web({ web_mode: 'slow' as never }))).what,
        /allowed values: fast, safe/,
      );
      const hidden = mistake(() => vars(web({ ...ok, web_password: 12345678 as never })));
      assert.match(hidden.why ?? '', /it is \*\*\*/);
      const deep = mistake(() => vars(web({ ...ok, web_users: [{ password: 'hunter22' }] as never })));
      assert.doesNotMatch(JSON.stringify([deep.what, deep.why, deep.next]), /hunter22/);
    });

    it('are refused with their description if they are missing', () => {
      const error = mistake(() => vars(web(), 'db1'));
      assert.match(error.what, /role web needs the variable web_mode/);
      assert.equal(error.where.host, 'db1');
      assert.equal(error.why, 'how it works');
      assert.match(error.next ?? '', /-e web_mode=/);
    });

    it('with a template that can’t be evaluated are refused with their place if they are used', () => {
      const templated = parseInventory(
        'all:\n  vars:\n    web_mode: "{{ mode }}"\n    other: "{{ x }}"\n    web_names: [a, "{{ y }}"]\n  hosts:\n    h:\n',
        'hosts.yml',
      );
      const of = (play: Partial<Play>, extra = noExtra) =>
        plan({ plays: [{ name: 'p', hosts: 'all', ...play }] }, templated, extra, {});
      const error = mistake(() => of({ roles: [web({ web_names: [] })] }));
      assert.match(error.what, /variable web_mode can't be evaluated: "mode" is not defined/);
      assert.deepEqual(error.where, { host: 'h', file: 'hosts.yml', line: 3, column: 15 });
      assert.match(mistake(() => of({ roles: [web(ok)] })).what, /web_names/);
      assert.equal(of({ roles: [web({ ...ok, web_names: [] })] }).length, 1);
      assert.equal(of({ roles: [web({ web_names: [] })] }, loose({ web_mode: 'safe' })).length, 1);
    });

    it('with a template that can’t be evaluated are found in a play’s own tasks before the run', async () => {
      const templated = parseInventory(
        'all: { hosts: { h: { a: "{{ x }}", b: 1 }, g: { a: 1, b: 1 } } }',
        'f',
      );
      const check = async (plays: ReturnType<typeof plan>) => {
        const mistakes = new Mistakes();
        await checkSteps(
          plays,
          { options: { inventory: templated } },
          { mistakes, warn: () => {}, purpose: 'run', inspect: featuresWith().inspect },
        );
        mistakes.refuse();
      };
      const use = (tasks: Play['tasks'], extra = noExtra) => {
        const plays = plan(
          { plays: [{ name: 'p', hosts: 'all', tasks: tasks ?? [] }] },
          templated,
          extra,
          {},
        );
        return check(plays);
      };
      const reads = (name: string) => (host: PlayHost) => {
        assert.ok(host.vars[name] !== undefined, 'some other error');
        return [];
      };
      await assert.rejects(use(reads('a')), {
        what: /variable a can't be evaluated/,
        where: { host: 'h', role: 'tasks', file: 'f', line: 1, column: 25 },
      });
      await use(reads('b'));
      await assert.rejects(use(reads('nothing')), { kind: 'input', what: /some other error/ });
      await use(reads('a'), loose({ a: '1' }));
      const undo = plan(
        { plays: [{ name: 'p', hosts: 'all', tasks: [], undo: reads('a') }] },
        templated,
        noExtra,
        {},
      );
      await assert.rejects(check(undo), /variable a/);
    });

    it('with a leading zero are a warning', () => {
      const texts: string[] = [];
      const octal = parseInventory('all: { vars: { mode: 0644 }, hosts: { a: , b: } }', 'hosts.yml');
      plan({ plays: [{ name: 'p', hosts: 'all', tasks: [] }] }, octal, noExtra, {}, (text) =>
        texts.push(text),
      );
      assert.match(
        texts.join('\n'),
        /^mode \(hosts\.yml:1:22\) is 644, but in Ansible 0644 is the octal number 420: .*$/m,
      );
      assert.equal(texts.filter((text) => text.startsWith('mode')).length, 1);
    });

    it('can contain templates, also with -e', () => {
      const templated = parseInventory(
        'all:\n  vars: { mode: fast, web_mode: "{{ mode }}", web_names: ["{{ inventory_hostname }}"] }\n  hosts: { h: }\n',
        'hosts.yml',
      );
      const varsOf = (extra: ExtraVars) => {
        const [play] = plan({ plays: [{ name: 'p', hosts: 'all', roles: [web({})] }] }, templated, extra, {});
        return play?.roles[0]?.vars.get('h');
      };
      const own = varsOf(noExtra);
      assert.equal(own?.['web_mode'], 'fast');
      assert.deepEqual(own?.['web_names'], ['h']);
      const where = { file: '-e' };
      const extra = guardVars({ web_mode: '{{ other }}', other: 'safe' }, new Map([['web_mode', where]]));
      assert.equal(varsOf({ vars: extra, loose: new Set(['web_mode']) })?.['web_mode'], 'safe');
      const hosts = guardVars(
        { web_mode: 'safe', web_names: "{{ groups['all'] }}" },
        new Map([['web_names', where]]),
      );
      const [local] = plan(
        { plays: [{ name: 'p', hosts: 'localhost', roles: [web({})] }] },
        templated,
        { vars: hosts, loose: new Set() },
        {},
      );
      assert.deepEqual(local?.roles[0]?.vars.get('localhost')?.['web_names'], ['h']);
    });

    it('can contain a template in an address if nothing reads the address', () => {
      const templated = parseInventory(
        'all: { children: { web: { hosts: { h: } }, db: { hosts: { d: { ansible_host: "{{ x }}" } } } } }',
        'f',
      );
      const seen: unknown[] = [];
      const asks = defineRole({
        ...web.definition,
        validate: (_, { group }) => void seen.push(...group('db').map(({ name }) => name)),
      });
      const reads = defineRole({
        ...web.definition,
        validate: (_, { group }) => void seen.push(...group('db').map(({ address }) => address)),
      });
      const of = (use: RoleUse) =>
        plan({ plays: [{ name: 'p', hosts: 'web', roles: [use] }] }, templated, noExtra, {});
      of(asks(ok));
      assert.deepEqual(seen, ['d']);
      assert.match(mistake(() => of(reads(ok))).what, /variable ansible_host can't be evaluated/);
    });

    it('with the role’s prefix are refused if they are unknown, with a suggestion', () => {
      const misspelt = parseInventory(
        'all:\n  hosts:\n    h:\n      web_mode: fast\n      web_prot: 1\n',
        'hosts.yml',
      );
      const error = mistake(() =>
        plan({ plays: [{ name: 'p', hosts: 'h', roles: [web()] }] }, misspelt, noExtra, {}),
      );
      assert.match(error.what, /unknown variable web_prot for role web/);
      assert.match(error.next ?? '', /did you mean "web_port"/);
      assert.deepEqual([error.where.host, error.where.line, error.where.column], ['h', 5, 7]);
      assert.equal(mistake(() => vars(web(ok), 'web1', loose({ web_prot: '1' }))).where.file, '-e');
      assert.match(mistake(() => vars(web({ ...ok, other: 1 } as never))).what, /unknown variable other/);
      assert.match(
        mistake(() => vars(web(ok), 'web1', loose({ web_zzzzzzz: '1' }))).next ?? '',
        /variables are: web_mode/,
      );
    });

    it('without a role’s prefix are accepted', () => {
      assert.equal(vars(web(ok), 'web1', loose({ mine: 'x' }))['web_port'], 1000);
    });
  });
});
