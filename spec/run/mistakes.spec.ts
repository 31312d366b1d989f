import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { block } from '../../lib/model/flow/block.ts';
import type { Gate } from '../../lib/model/flow/gate.ts';
import { withResult } from '../../lib/model/flow/with-result.ts';
import { playSteps } from '../../lib/model/operation.ts';
import type { Play } from '../../lib/model/play.ts';
import { defineRole, type RoleOptions } from '../../lib/model/role.ts';
import type { Task } from '../../lib/model/task.ts';
import { template } from '../../lib/tasks/files/template.ts';
import { file, http, action as script } from '../../lib/tasks/index.ts';
import { inputError } from '../../lib/util/errors.ts';
import { type Secret, secret } from '../../lib/util/secrets/secret.ts';
import { sh } from '../../lib/util/sh.ts';
import type { AllowedCode } from '../../lib/validation/rules/warning-codes.ts';
import { names, Site } from './site.ts';
import { action, thing, thingValue } from './things.ts';

const fact = thingValue('x', sh`get x`);
const written = (site: Site) => names.filter((name) => site.host(name).values.has('t'));
const codes = (site: Site) => site.of('warning').map(({ code }) => code);

interface Mistake {
  readonly code: AllowedCode;
  readonly message: RegExp;
  play(options: RoleOptions): Partial<Play>;
}

const MISTAKES: Readonly<Record<string, Mistake>> = {
  'a query of a host that is down': {
    code: 'incomplete-query',
    message: /"value of x" lacks h9: no route/,
    play: (options) => ({
      roles: [
        playSteps(
          'r',
          [
            async ({ group, query }) => {
              const answers = await query(group('all'), fact);
              return () => [thing({ name: 't', value: [...answers.keys()].join() })];
            },
          ],
          options,
        ),
      ],
    }),
  },
  'a query of a host that is down, in a gate': {
    code: 'incomplete-query',
    message: /"value of x" lacks h9: no route/,
    play({ allow }) {
      const check: Gate['check'] = async ({ group, query }) => [...(await query(group('rest'), fact)).keys()];
      return { gates: [{ name: 'g', allow, check }], tasks: [thing({ name: 't', value: 'v' })] };
    },
  },
  'an unknown group in a step': {
    code: 'unknown-group',
    message: /no group "webs" \(did you mean "web"/,
    play: (options) => ({
      roles: [
        playSteps(
          'r',
          [
            ({ group }) =>
              () => [thing({ name: 't', value: `n${group('webs').length}` })],
          ],
          options,
        ),
      ],
    }),
  },
  'an unknown group in validate': {
    code: 'unknown-group',
    message: /no group "webs"/,
    play: (options) => ({
      roles: [
        defineRole({
          name: 'r',
          ...options,
          validate: (_, { group }) => void group('webs'),
          tasks: [thing({ name: 't', value: 'v' })],
        })(),
      ],
    }),
  },
  'a secret that is used while unset': {
    code: 'unset-secret',
    message: /variable r_db.password is used, but not set/,
    play: (options) => ({
      roles: [
        defineRole({
          name: 'r',
          ...options,
          defaults: { r_db: { password: secret('') } },
          tasks: ({ vars }) => [thing({ name: 't', value: `p${secret`${vars.r_db.password}`.reveal()}` })],
        })(),
      ],
    }),
  },
};

describe('a run', () => {
  for (const [what, { code, message, play }] of Object.entries(MISTAKES)) {
    it(`stops ${what} before the change`, async () => {
      const site = new Site(undefined, ['h9']);
      const outcome = await site.run([play({})]).catch(({ what }) => ({ exitCode: 1, what }));
      assert.notEqual(outcome.exitCode, 0);
      assert.match(JSON.stringify([outcome, site.events]).replaceAll('\\"', '"'), message);
      assert.deepEqual(written(site), []);
    });

    it(`accepts ${what} with allow`, async () => {
      const site = new Site(undefined, ['h9']);
      assert.equal((await site.run([play({ allow: [code] })])).exitCode, 0);
      assert.deepEqual([codes(site), written(site)], [[], names]);
    });
  }

  it('accepts an unset secret that is not used, and a secret that is set to be empty', async () => {
    const role = defineRole({
      name: 'r',
      defaults: { r_used: secret(''), r_unused: secret('') },
      tasks: ({ vars: { r_used, r_unused: _ } }) => [thing({ name: 't', value: `p${r_used.reveal()}` })],
    });
    const site = new Site();
    await site.run([{ roles: [role({ r_used: '' })] }]);
    assert.deepEqual([codes(site), written(site)], [[], names]);
  });

  it("stops a query of the step's hosts if a host of the play is down, unless the role allows it", async () => {
    const writtenWith = async (options: RoleOptions, earlier: readonly Partial<Play>[] = []) => {
      const site = new Site(undefined, ['h3']);
      const role = playSteps(
        'r',
        [
          async ({ hosts, query }) => {
            const answers = await query(hosts.slice(1), fact);
            return () => [thing({ name: 't', value: [...answers.keys()].join() })];
          },
        ],
        options,
      );
      await site.run([...earlier, { roles: [role] }]);
      return written(site);
    };
    assert.deepEqual(await writtenWith({}), []);
    assert.deepEqual(await writtenWith({}, [{ tasks: [thing({ name: 'u', value: 'v' })] }]), []);
    assert.deepEqual(await writtenWith({ allow: ['incomplete-query'] }), ['h1', 'h2']);
  });

  it('stops a template that uses the facts of a host that is down, unless the role allows it', async () => {
    const source = join(mkdtempSync(join(tmpdir(), 'ts-play-mistakes-')), 'list.j2');
    writeFileSync(
      source,
      "{% for h in groups['rest'] if hostvars[h].ansible_hostname is defined %}x{% endfor %}",
    );
    const tasks = [thing({ name: 't', value: 'v' }), template({ source, path: `${source}.out` })];
    const outcome = async (options: RoleOptions = {}) => {
      const site = new Site(undefined, ['h9']);
      const roles = [defineRole({ name: 'r', ...options, tasks })()];
      await site.run([{ hosts: 'h1', roles }]);
      return [codes(site), written(site), /facts of h9 can't be read/.test(JSON.stringify(site.events))];
    };
    try {
      assert.deepEqual(await outcome(), [[], [], true]);
      assert.deepEqual(await outcome({ allow: ['incomplete-query'] }), [[], ['h1'], false]);
    } finally {
      rmSync(dirname(source), { recursive: true });
    }
  });

  it('does not report a task as interrupted if an input error ends it', async () => {
    const task = action({ name: 'x' });
    const apply = () => {
      throw inputError('bad');
    };
    const assess: Task['assess'] = (...given) => ({ ...task.assess(...given), apply });
    const { exitCode, interrupted } = await new Site().run([{ hosts: 'h1', tasks: [{ ...task, assess }] }]);
    assert.deepEqual([exitCode, interrupted], [2, []]);
  });

  const tags = ['db'];
  const USES: Readonly<Record<string, (value: Secret) => Task>> = {
    content: (value) => file({ path: '/p', content: secret`p=${value}` }, { tags }),
    stdin: (stdin) => script({ title: 'x', run: sh`cat`, stdin }, { tags }),
    'a script': (value) => script({ title: 'x', run: sh`echo ${secret`p=${value}`}` }, { tags }),
    env: (P) => script({ title: 'x', run: sh`:` }, { tags, env: { P } }),
    'a header': (key) => http({ url: 'http://localhost/', method: 'POST', headers: { key } }, { tags }),
  };
  for (const [where, use] of Object.entries(USES))
    it(`rejects an unset secret in ${where} before the run, but only if the task is selected`, async () => {
      const role = defineRole({
        name: 'r',
        defaults: { r_password: secret('') },
        tasks: ({ vars }) => [thing({ name: 't', value: 'v' }, { tags: ['motd'] }), use(vars.r_password)],
      });
      const site = new Site();
      await assert.rejects(site.run([{ roles: [role()] }]), {
        what: /r_password is used, but not set/,
      });
      assert.deepEqual(site.connected, []);
      await site.run([{ roles: [role()] }], { tags: ['motd'] });
      assert.deepEqual(written(site), names);
    });

  it('names an unset secret that a template uses', async () => {
    const source = join(mkdtempSync(join(tmpdir(), 'ts-play-mistakes-')), 'env.j2');
    writeFileSync(source, 'p={{ r_password }}');
    const tasks = [template({ source, path: '/env' })];
    const role = defineRole({ name: 'r', defaults: { r_password: secret('') }, tasks });
    await assert
      .rejects(new Site().run([{ roles: [role()] }]), { what: /r_password is used, but not set/ })
      .finally(() => rmSync(dirname(source), { recursive: true }));
  });

  it("leaves a step's own warning a warning", async () => {
    const site = new Site();
    const { exitCode } = await site.run([{ roles: [playSteps('r', [({ warn }) => warn('old')])] }]);
    assert.deepEqual([exitCode, codes(site)], [0, ['role']]);
  });

  it('stops a mistake although the role allows another code', async () => {
    const site = new Site(undefined, ['h9']);
    const play = MISTAKES['a query of a host that is down']?.play({ allow: ['unknown-group'] }) ?? {};
    assert.notEqual((await site.run([play])).exitCode, 0);
    assert.deepEqual(written(site), []);
  });

  it('rejects an unknown code in allow', () => {
    const allow = ['unknown-groups'] as unknown as AllowedCode[];
    assert.throws(() => playSteps('r', [], { allow }), { next: /the codes are: .*unknown-group,/ });
  });
});

describe('a task with once', () => {
  const migrate = action({ name: 'migrate' }, { once: true });
  const deploy = thing({ name: 't', value: 'new' });
  const failing = () =>
    new Site((host, { code }) => (host === 'h1' && code.includes('do migrate') ? { code: 1 } : undefined));
  const check = (once: boolean) => action({ name: 'check' }, { once });

  const PLAYS: Readonly<Record<string, Partial<Play>>> = {
    'in the same list': { tasks: [migrate, deploy] },
    'one host at a time': { throttle: 1, tasks: [migrate, deploy] },
    'in later batches': { serial: 1, maxFailed: 2, tasks: [migrate, deploy] },
    'in a later step': { roles: [playSteps('r', [() => () => [migrate], () => () => [deploy]])] },
    'with the free strategy': { strategy: 'free', preTasks: [migrate], tasks: [deploy] },
    'as a follow-up task': { tasks: [...withResult(check(false), () => [migrate]), deploy] },
    'through its follow-up task': {
      tasks: [...withResult(check(true), () => [migrate]), deploy],
    },
    'because an earlier task has failed': { tasks: [action({ name: 'migrate' }), check(true), deploy] },
  };
  for (const [how, play] of Object.entries(PLAYS))
    it(`stops the other hosts if it does not succeed, ${how}`, async () => {
      const site = failing();
      assert.equal((await site.run([play])).exitCode, 2);
      assert.deepEqual(written(site), []);
      const stopped = site.of('task').find(({ host, status }) => host === 'h2' && status === 'failed');
      assert.match(stopped?.error?.what ?? '', /runs only once, and has not succeeded/);
    });

  for (const [how, play] of Object.entries(PLAYS))
    it(`lets all hosts continue if it succeeds, ${how}`, async () => {
      const site = new Site();
      assert.equal((await site.run([play])).exitCode, 0);
      assert.deepEqual(written(site), names);
    });

  it('stops the other hosts if an earlier task with the same title has succeeded', async () => {
    const site = failing();
    const tasks = ['check', 'migrate'].map((name) => action({ name }, { once: true, title: 'prepare' }));
    await site.run([{ tasks: [...tasks, deploy] }]);
    assert.deepEqual(written(site), []);
  });

  const ABSENT: Readonly<Record<string, Partial<Play>>> = {
    'by a condition': { tasks: ({ name }) => (name === 'h1' ? [deploy] : [migrate, deploy]) },
    'in later batches': { serial: 1, tasks: ({ name }) => (name === 'h1' ? [deploy] : [migrate, deploy]) },
    'as a follow-up task': {
      tasks: ({ name }) => [...withResult(check(false), () => [name !== 'h1' && migrate]), deploy],
    },
  };
  for (const [how, play] of Object.entries(ABSENT))
    it(`is an error if the first host lacks it, ${how}`, async () => {
      const site = new Site();
      assert.equal((await site.run([play])).exitCode, 2);
      assert.deepEqual(written(site), ['h1']);
    });

  it('sends all hosts to the rescue of its block', async () => {
    const site = failing();
    const tasks = block({ tasks: [migrate, deploy], rescue: [thing({ name: 'rescued', value: 'v' })] });
    assert.equal((await site.run([{ tasks }])).exitCode, 0);
    assert.deepEqual(
      [written(site), names.filter((name) => site.host(name).values.has('rescued'))],
      [[], names],
    );
  });

  it('does not stop the cleanup of the other hosts', async () => {
    const site = failing();
    await site.run([{ tasks: block({ tasks: [check(false)], always: [migrate, deploy] }) }]);
    assert.deepEqual(written(site), ['h2', 'h3']);
  });

  it("does not stop a play's undo", async () => {
    const site = failing();
    await site.run([{ tasks: [migrate], undo: [migrate, deploy] }]);
    assert.deepEqual(written(site), ['h2', 'h3']);
  });

  it('lets all hosts continue with ignoreFailure', async () => {
    const site = failing();
    await site.run([{ tasks: [action({ name: 'migrate' }, { once: true, ignoreFailure: true }), deploy] }]);
    assert.deepEqual([codes(site), written(site)], [[], names]);
  });
});
