import assert from 'node:assert/strict';
import {
  defineFact,
  definePlay,
  defineRole,
  type Play,
  parseInventory,
  playSteps,
  sh,
} from '../../../lib/index.ts';
import { names, Site } from '../site.ts';
import { action } from '../things.ts';

describe('the facts in a play', () => {
  const inventory = parseInventory(
    `all:
  vars: { own: "{{ ansible_hostname }}", far: "{{ hostvars.h9.ansible_hostname | d('none') }}", r_name: "{{ own }}" }
  children: { web: { hosts: { h1: , h2: , h3: } }, rest: { hosts: { h9: } } }`,
    'hosts.yml',
  );
  const act = (name: unknown) => [action({ name: String(name) })];

  /** The host name of h1 is `n-h1`. `reads` lists each host whose facts were read. */
  async function run(play: Partial<Play>, down: readonly string[] = []) {
    const reads: string[] = [];
    const site = new Site((host, { code }) => {
      if (!code.includes('@system')) return undefined;
      reads.push(host);
      return `@uname\nn-${host}\n6.1\nx86_64\n@date\n0 +0000 UTC\n@end\n`;
    }, down);
    const { errors } = await site.run([play], { inventory });
    return {
      done: names.map((name) => site.host(name).done.join()).join('|'),
      reads: reads.sort().join(),
      said: [
        ...site.of('warning').map(({ code, text }) => `${code} ${text}`),
        ...errors.map(({ what }) => what),
      ],
    };
  }
  const own = { done: 'n-h1|n-h2|n-h3', reads: 'h1,h2,h3', said: [] };
  const inStep = (variable: string) =>
    playSteps('r', [
      ({ hosts }) => {
        const values = new Map(hosts.map(({ name, inventoryVars }) => [name, inventoryVars[variable]]));
        return ({ name }) => act(values.get(name));
      },
    ]);
  const afterAwait = (variable: string) =>
    definePlay({
      name: 'p',
      hosts: 'web',
      tasks: async ({ query, vars }) => {
        await query(defineFact({ name: 'x', script: sh`get x`, parse: () => 'x' }));
        return act(vars[variable]);
      },
    });

  it('are read once from each host that uses them', async () => {
    assert.deepEqual(await run({ tasks: ({ facts }) => act(facts.hostname) }), own);
    assert.deepEqual(await run({ tasks: ({ name, vars }) => act(name === 'h2' ? vars['own'] : 'x') }), {
      done: 'x|n-h2|x',
      reads: 'h2',
      said: [],
    });
  });

  it('reach a step, and a function that needs them after an await', async () => {
    assert.deepEqual(await run({ roles: [inStep('own')] }), own);
    assert.deepEqual(await run(afterAwait('own')), own);
  });

  const readers: Record<string, Partial<Play>> = {
    'a function': { tasks: ({ vars }) => act(vars['far']) },
    'an async function': afterAwait('far'),
    'a step': { roles: [inStep('far')] },
  };
  for (const [reader, play] of Object.entries(readers))
    it(`of another host reach ${reader}, and need allow if that host is down`, async () => {
      const { done, said } = await run(play);
      assert.deepEqual([done, said], ['n-h9|n-h9|n-h9', []]);
      const without = await run(play, ['h9']);
      assert.equal(without.done, '||');
      assert.match(without.said.join(), /^the facts of h9 can't be read/);
      const allowed = await run({ ...play, allow: ['incomplete-query'] }, ['h9']);
      assert.deepEqual([allowed.done, allowed.said], ['none|none|none', []]);
    });

  it('do not repeat or hide the error of a function that has them', async () => {
    const play = definePlay({
      name: 'p',
      hosts: 'web',
      tasks: async ({ facts, name }) => {
        assert.notEqual(facts.hostname, 'n-h2', 'wrong host');
        return act(name);
      },
    });
    assert.deepEqual(await run(play), { ...own, done: 'h1||h3', said: ['wrong host'] });
  });

  it("decide a role's when before its variables are validated, which happens once", async () => {
    const validated: unknown[] = [];
    const role = defineRole({
      name: 'r',
      prefix: 'r_',
      defaults: { r_name: '' },
      validate: (hosts) => void validated.push(hosts.map(({ vars }) => vars.r_name)),
      steps: [() => (host) => act(host.vars.r_name), () => () => act('end')],
    });
    const { done } = await run({ roles: [role({}, { when: ({ facts }) => facts.hostname !== 'n-h2' })] });
    assert.deepEqual([done, validated], ['n-h1,end||n-h3,end', [['n-h1', 'n-h3']]]);
  });

  it('stop a role whose variables they make invalid', async () => {
    const role = defineRole({
      name: 'r',
      prefix: 'r_',
      defaults: { r_name: '' },
      validate: ([host]) => assert.fail(`bad name ${host?.vars.r_name}`),
      tasks: act('x'),
    });
    const { done, said } = await run({ roles: [role()] });
    assert.deepEqual([done, said[0]], ['||', 'bad name n-h1']);
  });
});
