import assert from 'node:assert/strict';
import type { GateContext, Vars } from '../../../../lib/index.ts';
import { onlyErlang, warnOfErlangUpdate } from '../../../../roles/operations/rabbit-upgrade/erlang-update.ts';
import { canUpgrade } from '../../../../roles/operations/rabbit-upgrade/gate.ts';
import { targetsOf } from '../../../../roles/operations/rabbit-upgrade/target.ts';
import { context, known } from '../../domain/rabbitmq/nodes.ts';

const BOTH = ['rabbitmq-server', 'erlang-base'];

/** A host with RabbitMQ 4.2.8 on Erlang 26.2.5. @param withErlang what apt adds to its plan if Erlang is named */
function hostWith(offered: string, withErlang: string, vars: Vars = {}) {
  const stdoutOf = (fact: string) => {
    if (fact.startsWith('versions of')) return `installed 4.2.8-1\n${offered}`;
    if (fact.startsWith('installed broker'))
      return 'manager=apt\npackage=4.2.8-1\npackaged=1:26.2.5-1\nerlang=26.2.5';
    if (fact.startsWith('package files')) return 'erlang-base';
    return /^upgrade of .*erlang-base/.test(fact) ? withErlang : '';
  };
  const made = context(
    [{ ...known('b1', '192.0.2.1', vars), vars: {} }],
    {},
    {
      query: async (asked, fact) =>
        new Map(
          asked.map(({ name }) => [name, fact.parse({ code: 0, stdout: stdoutOf(fact.name), stderr: '' })]),
        ),
    },
  );
  const gate: GateContext = { ...made.context, moment: 'before', next: made.context.hosts, roles: [] };
  return {
    ...made,
    target: async (names: readonly string[]) => (await targetsOf(made.context, names, undefined)).get('b1'),
    reasons: async (names: readonly string[]) => (await canUpgrade(names, undefined).check(gate)).join('\n'),
  };
}

const erlang = (version: string) => `Inst erlang-base [1:26.2.5-1] (1:${version}-1 RabbitMQ [amd64])`;

describe('the plan of an upgrade', () => {
  it('keeps RabbitMQ with --erlang, although a newer version is available', async () => {
    const { packages, version } = onlyErlang({ packages: ['rabbitmq-server'] });
    const targets = await targetsOf(hostWith('4.2.9-1', erlang('26.2.5.9')).context, packages, version);
    assert.deepEqual(
      [targets.get('b1')?.title, targets.get('b1')?.version],
      ['install erlang-base 1:26.2.5.9-1', '4.2.8-1'],
    );
    assert.throws(() => onlyErlang({ packages, version: '4.2.9' }), /cannot be combined with --version/);
  });

  it('includes a host on which only Erlang has an update', async () => {
    assert.equal(
      (await hostWith('4.2.8-1', erlang('26.2.5.9')).target(BOTH))?.title,
      'install erlang-base 1:26.2.5.9-1',
    );
  });

  it('skips a host without updates', async () => {
    assert.equal(await hostWith('4.2.8-1', '').target(BOTH), undefined);
  });

  it('installs only the package files that are newer', async () => {
    const packages = ['rabbitmq-server_4.2.8-1_all', 'erlang-base_26.2.5.9-1_amd64'].map((name) => ({
      url: `http://192.0.2.1/${name}.deb`,
      sha256: 'a'.repeat(64),
    }));
    const target = await hostWith('', '', { rabbit_source: { packages } }).target(['rabbitmq-server']);
    assert.deepEqual(
      [...new Set(String(target?.install).match(/[^/]+\.deb/g))],
      ['erlang-base_26.2.5.9-1_amd64.deb'],
    );
  });

  it('accepts a broker that needs the listed Erlang', async () => {
    assert.equal(await hostWith('4.2.9-1', erlang('27.3')).reasons(BOTH), '');
  });

  it('advises listing Erlang if the installed one is too old', async () => {
    assert.match(
      await hostWith('4.2.9-1', erlang('27.3')).reasons(['rabbitmq-server']),
      /not 26\.2\.5.*"packages":\["rabbitmq-server","erlang-base"\]/,
    );
  });

  for (const [what, output, reason] of [
    ['an Erlang that is too new', erlang('28.1'), /needs Erlang 26\.2 to 27\.x, not 28\.1/],
    ['the removal of a package', 'Remv rabbitmq-server [4.2.8-1]', /would remove rabbitmq-server/],
    [
      'a broker that only a dependency asks for',
      'Inst rabbitmq-server [4.2.8-1] (4.3.5-1 x)',
      /would also upgrade RabbitMQ/,
    ],
  ] as const) {
    it(`rejects ${what} in the gate`, async () =>
      assert.match(await hostWith('4.2.8-1', output).reasons(BOTH), reason));
    it(`rejects ${what} without the gate`, () =>
      assert.rejects(hostWith('4.2.8-1', output).target(BOTH), { why: reason }));
  }

  it('warns about an Erlang update that is not listed', async () => {
    const { context: made, warnings } = hostWith('4.2.8-1', erlang('26.2.5.9'));
    await warnOfErlangUpdate(made, ['rabbitmq-server']);
    assert.match(warnings.join(), /erlang-base 1:26\.2\.5\.9-1 is available/);
  });
});
