import assert from 'node:assert/strict';
import type { Gate, GateContext } from '../../../lib/model/flow/gate.ts';
import { defineRole } from '../../../lib/model/role.ts';
import { sh } from '../../../lib/util/sh.ts';
import { names, Site } from '../site.ts';
import { action, thing } from '../things.ts';

const tasks = [thing({ name: 't', value: 'new' })];

function preflightGate(
  check: (context: GateContext) => readonly string[] | Promise<readonly string[]>,
): Gate {
  return { name: 'g', at: ['preflight'], check };
}

function roleWith(gate: Gate, name = 'guarded') {
  return defineRole({
    name,
    description: 'd',
    prefix: 'g_',
    vars: { type: 'object', additionalProperties: false, properties: {} },
    gates: [gate],
    steps: [() => () => [action({ name: 'work' })]],
  });
}

describe('the preflight of a run', () => {
  it('refuses the run before its first change, if a gate of a later play does not hold', async () => {
    const site = new Site();
    const gates = [{ name: 'later', check: () => [] }, preflightGate(() => ['no'])];
    const result = await site.run([{ tasks }, { gates, tasks }]);
    assert.equal(result.exitCode, 2);
    assert.deepEqual(result.tasks, []);
    assert.deepEqual(site.of('play'), []);
    assert.deepEqual(site.of('gate')[0]?.reasons, ['no']);
    assert.match(site.of('warning').at(-1)?.text ?? '', /refused before its first change/);
  });

  it('checks the gates that roles bring, with all hosts of the play, and each gate once in a play', async () => {
    const seen: string[] = [];
    const gate = preflightGate(({ moment, next, playHosts, roles }) => {
      seen.push(`${moment} ${next.map(({ name }) => name).join()} of ${playHosts.length}: ${roles.join()}`);
      return [];
    });
    const site = new Site();
    const uses = [roleWith(gate)(), roleWith(gate, 'other')()];
    assert.equal((await site.run([{ roles: uses, serial: 1 }], { limit: 'h2,h3' })).exitCode, 0);
    assert.deepEqual(seen, ['preflight h2,h3 of 3: guarded,other']);
    assert.deepEqual(site.host('h2').done, ['work', 'work']);
  });

  it('leaves out the gates of roles that were not selected', async () => {
    const roles = [
      roleWith(preflightGate(() => ['no']))(),
      roleWith(
        preflightGate(() => []),
        'other',
      )(),
    ];
    assert.equal((await new Site().run([{ roles }], { roles: ['other'] })).exitCode, 0);
    assert.equal((await new Site().run([{ roles }])).exitCode, 2);
  });

  it('is checked in check mode too', async () => {
    const site = new Site();
    const result = await site.run([{ gates: [preflightGate(() => ['no'])], tasks }], { check: true });
    assert.equal(result.exitCode, 2);
    assert.deepEqual(result.tasks, []);
  });

  it('shares its answers with the plays that follow', async () => {
    const fact = { name: 'q', script: sh`get x`, parse: ({ stdout }: { stdout: string }) => stdout };
    const gate: Gate = {
      name: 'g',
      at: ['preflight', 'before'],
      async check({ query, playHosts }) {
        assert.equal((await query(playHosts, fact)).size, 3);
        return [];
      },
    };
    const site = new Site();
    assert.equal((await site.run([{ gates: [gate], tasks: [] }])).exitCode, 0);
    assert.equal(site.host('h1').batches.length, 1);
  });

  it('reads at the same time what all plays with such gates need, so that they need no further round trips', async () => {
    const wanted = (name: string) => thing({ name, value: 'new' });
    const role = (name: string) =>
      defineRole({
        name,
        description: 'd',
        prefix: `${name}_`,
        vars: { type: 'object', additionalProperties: false, properties: {} },
        gates: [preflightGate(() => [])],
        steps: [() => () => [wanted(`${name}1`)], () => () => [wanted(`${name}2`)]],
      })();
    const site = new Site();
    for (const name of names)
      for (const key of ['a1', 'a2', 'b1', 'b2']) site.host(name).values.set(key, 'new');
    const sent = () => names.map((name) => site.host(name).batches.length);
    let before: readonly number[] = [];
    const result = await site.run([{ roles: [role('a')] }, { roles: [role('b')] }], {
      onEvent: (event) => {
        if (event.type === 'play' && before.length === 0) before = sent();
      },
    });
    assert.deepEqual(
      result.tasks.map(({ status }) => status),
      Array.from({ length: 12 }, () => 'ok'),
    );
    assert.deepEqual(before, [1, 1, 1]);
    assert.deepEqual(sent(), before);
  });

  it('asks the later questions of gates together with those of the steps, too', async () => {
    const fact = (name: string) => ({
      name,
      script: sh`get ${name}`,
      parse: ({ stdout }: { readonly stdout: string }) => stdout,
    });
    const runs = async (gates: readonly Gate[]) => {
      const role = defineRole({
        name: 'r',
        description: 'd',
        prefix: 'r_',
        vars: { type: 'object', additionalProperties: false, properties: {} },
        gates,
        steps: [
          async ({ playHosts, query }) => {
            await query(playHosts, fact('q1'));
            await query(playHosts, fact('q2'));
            return () => [thing({ name: 'a', value: 'new' })];
          },
          async ({ playHosts, query }) => {
            await query(playHosts, fact('q1'));
            await query(playHosts, fact('q3'));
            return () => [thing({ name: 'b', value: 'new' })];
          },
        ],
      });
      const site = new Site();
      for (const name of names) for (const key of ['a', 'b']) site.host(name).values.set(key, 'new');
      assert.equal((await site.run([{ roles: [role()] }])).exitCode, 0);
      return site.host('h1').batches.length;
    };
    const asking = (later: string) =>
      preflightGate(async ({ playHosts, query }) => {
        await query(playHosts, fact('q1'));
        await query(playHosts, fact(later));
        return [];
      });
    assert.equal(
      await runs([asking('q1'), asking('q2'), asking('q3')]),
      await runs([preflightGate(() => [])]),
    );
  });
});
