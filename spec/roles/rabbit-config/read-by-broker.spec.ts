import assert from 'node:assert/strict';
import { readByBroker } from '../../../roles/rabbit-config/read-by-broker.ts';
import { context, known } from '../domain/rabbitmq/nodes.ts';

/** The reasons for a host with these variables, whose broker reads these files. */
async function reasons(vars: object, found: string) {
  const next = [known('a', '192.0.2.1', vars)];
  const { context: made } = context(
    [],
    {},
    {
      query: async (hosts, fact) =>
        new Map(hosts.map(({ name }) => [name, fact.parse({ code: 0, stdout: found, stderr: '' })])),
    },
  );
  return readByBroker.check({ ...made, moment: 'preflight', roles: [], next });
}

describe('the configuration files of ts-play', () => {
  const conf = { rabbit_config_listeners: ['5672'] };
  const advanced = { rabbit_config_advanced_file: '/srv/advanced.config' };
  const old = 'main=/etc/rabbitmq/rabbitmq.config\nadvanced=/etc/rabbitmq/rabbitmq.config';

  it('are accepted if the broker reads them, or if there are none', async () => {
    assert.deepEqual(await reasons({ ...conf, ...advanced }, ''), []);
    assert.deepEqual(await reasons({ rabbit_config_keep: ['/etc/rabbitmq/rabbitmq.conf'] }, old), []);
  });

  it('are refused next to a rabbitmq.config, which the broker prefers', async () => {
    for (const vars of [conf, advanced]) {
      const [reason = '', ...others] = await reasons(vars, old);
      assert.match(reason, /^a: its broker reads \/etc\/rabbitmq\/rabbitmq\.config, .* old format/);
      assert.deepEqual(others, []);
    }
  });

  it('are refused if the environment names others', async () => {
    const elsewhere = 'main=/srv/main.conf\nadvanced=/srv/adv.config';
    const found = await reasons({ ...conf, ...advanced }, elsewhere);
    assert.match(
      found.join('\n'),
      /reads \/srv\/main\.conf, because of RABBITMQ_CONFIG_FILE .*\na: .*adv\.config/,
    );
    assert.equal((await reasons(conf, elsewhere)).length, 1);
  });
});
