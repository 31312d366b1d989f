import assert from 'node:assert/strict';
import { type RoleHost, secret } from '../../../lib/index.ts';
import type { Vars } from '../../../roles/domain/settings/rabbitmq/config.ts';
import { advancedTasks, withoutStrings } from '../../../roles/rabbit-config/advanced.ts';
import { rabbitConfig } from '../../../roles/rabbit-config/index.ts';
import { defaultsOf, known } from '../domain/rabbitmq/nodes.ts';

const { definition } = rabbitConfig;
const own = (vars: Partial<Vars> = {}): Vars => ({
  ...(defaultsOf(definition.vars.properties) as unknown as Vars),
  ...vars,
});
const rabbit_config_advanced = secret('[{rabbit, []}].');

describe('advanced.config', () => {
  it('is not touched without a variable, and needs no rabbitmq.conf', () => {
    assert.deepEqual(advancedTasks(own()), []);
    assert.deepEqual(
      advancedTasks(own({ rabbit_config_advanced })).map(({ title }) => title),
      ['file /etc/rabbitmq/advanced.config'],
    );
  });

  it('is checked before any host is contacted', () => {
    const validate = (vars: Partial<Vars>, designOnly = false) => {
      const hosts: readonly RoleHost<Vars>[] = [{ ...known('a', 'a'), vars: own(vars) }];
      definition.validate?.(hosts, { playHosts: hosts, group: () => [], designOnly });
    };
    validate({ rabbit_config_advanced });
    const missing = { rabbit_config_advanced_file: '/missing.config' };
    assert.throws(() => validate(missing), /rabbit_config_advanced_file: ENOENT.*\/missing\.config/);
    validate(missing, true);
    assert.throws(() => validate({ ...missing, rabbit_config_advanced }), /set either/);
  });

  it('is shown without strings and comments, which may contain passwords', () => {
    const text = `%% it's "old
[{ldap, [{dn_lookup_bind, {"CN=me", "a\\"b"}}, {port, 389}, {'odd"atom', <<"x
y">>}, {quote, $"}]}]. % "z"
{"open`;
    assert.equal(
      withoutStrings(text),
      `%
[{ldap, [{dn_lookup_bind, {"***", "***"}}, {port, 389}, {'odd"atom', <<"***">>}, {quote, $"}]}]. %
{"***"`,
    );
  });
});
