// Sets and removes each variable with each role, each host and the tag `config`. The roles write the files, and judge.ts reads them.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Playbook, PlayError, type VarsSchema } from '../../../../lib/index.ts';
import { shippedModules } from '../../../../roles/program/shipped.ts';
import { type Circumstance, circumstances, isHandsOff } from '../../rabbit-leftovers/circumstances.ts';
import { loadSite, type Values } from '../../rabbit-leftovers/site.ts';
import { candidates } from '../../rabbit-leftovers/values.ts';
import { issue } from '../certificates/issue.ts';
import { BASE } from './inventories.ts';
import { faultsOf } from './judge.ts';
import { Preflight } from './preflight.ts';
import { BROKERS, effectsOf, type Options, type Transition, transitionsOf, worldAfter } from './world.ts';

const variables = new Map(
  Object.entries(shippedModules)
    .filter(([specifier]) => /^ts-play\/roles\/(?!rabbit-(adopt|clients|status))/.test(specifier))
    .flatMap(([, exported]) => Object.values(exported))
    .flatMap((each): readonly VarsSchema[] => (each?.definition?.vars ? [each.definition.vars] : []))
    .flatMap(({ properties }) => Object.entries(properties)),
);

const bound = (vip: string) => ({ keepalived_vips: [`${vip}/24`], haproxy_front_addresses: [vip] });
const mqtt = (settings: object) => ({ haproxy_mqtt_port: 1884, rabbit_config_settings: settings });

/** Changes of several variables, or of keys inside one. */
const COMBINED: Readonly<Record<string, readonly Values[]>> = {
  'a virtual IP that HAProxy binds': [bound('192.0.2.200'), bound('192.0.2.201')],
  'an explicit tick time': [{}, { rabbit_config_settings: { net_ticktime: '20' } }, {}],
  'the port of a plugin': [
    mqtt({}),
    mqtt({ 'mqtt.listeners.tcp.1': '1890', 'mqtt.listeners.tcp.2': '1883' }),
  ],
  'the PROXY protocol of a plugin': [mqtt({}), mqtt({ 'mqtt.proxy_protocol': 'true' })],
  'a health port together with a VRRP password': [
    {},
    { haproxy_health_port: 8102, keepalived_auth_pass: 'new' },
  ],
};

describe('a partial run is rejected exactly if it would break the cluster @full', () => {
  let playbook: Playbook;
  let directory = '';
  let known: readonly Circumstance[];
  let partialRuns: readonly Options[];

  before(async () => {
    playbook = await loadSite();
    directory = mkdtempSync(join(tmpdir(), 'ts-play-partial-'));
    known = circumstances(directory);
    const roles = new Set(playbook.plays.flatMap((play) => play.roles ?? []).map(({ name }) => name));
    const byTag = [{ tags: ['config'] }, { skipTags: ['config'] }];
    partialRuns = [{}, ...[...roles].map((role) => ({ roles: [role] })), ...byTag].flatMap((options) => [
      options,
      ...BROKERS.map((host) => ({ ...options, hosts: [host] })),
    ]);
  });
  after(() => rmSync(directory, { recursive: true }));

  /** @returns the number of rejected runs */
  async function evaluate(transition: Transition): Promise<number> {
    if (transition.effects.length === 0) return 0;
    // Values that also break a full run belong to validation and rollback.
    const unrelated = [...faultsOf(transition.before), ...faultsOf(worldAfter(transition, {}))];
    const outcomeOf = async (options: Options) => ({
      rejection: await new Preflight(playbook, transition, options).rejection(),
      faults: faultsOf(worldAfter(transition, options)).filter((fault) => !unrelated.includes(fault)),
    });
    const isPossible = unrelated.length === 0 && (await outcomeOf({})).rejection === '';
    let rejected = 0;
    for (const options of partialRuns.filter((each) => effectsOf(transition, each).length > 0)) {
      const { rejection, faults } = await outcomeOf(options);
      const label = `${JSON.stringify(options)} with ${Object.keys(transition.to)}`;
      if (rejection === '') assert.deepEqual(faults, [], `accepted: ${label}: ${faults}`);
      if (rejection === '' || !isPossible) continue;
      assert.notDeepEqual(faults, [], `rejected without need: ${label}: ${rejection}`);
      assert.deepEqual(
        await outcomeOf(advisedIn(rejection)),
        { rejection: '', faults: [] },
        `${label}: ${rejection}`,
      );
      rejected += 1;
    }
    return rejected;
  }

  async function evaluateAll(inventories: readonly Values[], version?: string): Promise<number> {
    const complete = inventories.map((values) => ({ ...BASE, ...values }));
    let rejected = 0;
    for (const transition of await transitionsOf(playbook, complete, version))
      rejected += await evaluate(transition);
    return rejected;
  }

  it('begins with a cluster in which the judge finds no fault @ci', async () => {
    const [transition] = await transitionsOf(playbook, [BASE, BASE]);
    assert.deepEqual(transition && faultsOf(transition.before), []);
  });

  for (const [name, property] of variables)
    it(`for ${name}${name.startsWith('erlang_cookie') ? ' @ci' : ''}`, async () => {
      const own = known.filter(({ of }) => of.test(name));
      const beside: Values = Object.assign({}, ...own.map((each) => each.beside));
      const values = own.findLast((each) => each.values)?.values ?? candidates(property);
      const errors: string[] = [];
      for (const version of own.findLast((each) => each.versions)?.versions ?? [undefined])
        for (const value of values.toSorted(
          (a, b) => Number(isHandsOff(name, a)) - Number(isHandsOff(name, b)),
        )) {
          const changed = Object.assign(
            { ...beside, [name]: value },
            ...own.map((each) => each.along?.(value)),
          );
          try {
            return void (await evaluateAll([beside, changed, beside], version));
          } catch (error) {
            if (!(error instanceof PlayError)) throw error;
            errors.push(error.message);
          }
        }
      // The role itself rejects this change in every run.
      assert.match(errors.join('\n'), /^TLS between nodes can't be turned on while the cluster runs/);
    });

  for (const [name, inventories] of Object.entries(COMBINED))
    it(`for ${name}`, async () => assert.ok((await evaluateAll(inventories)) > 0));

  it('for a new authority of TLS between nodes', async () => {
    const inventories = ['old', 'new'].map((name) => {
      const authority = issue(name);
      const { certificate, key } = issue('node', { by: authority, names: BROKERS });
      const files = Object.entries({ certificate, key, ca: authority.certificate }).map(([kind, text]) => {
        writeFileSync(join(directory, name + kind), text);
        return [`rabbit_config_tls_${kind}`, join(directory, name + kind)];
      });
      return { rabbit_config_tls_inter_node: true, ...Object.fromEntries(files) };
    });
    assert.ok((await evaluateAll(inventories)) > 0);
  });
});

function advisedIn(rejection: string): Options {
  const [, command = assert.fail(`no command in: ${rejection}`)] =
    /options: (ts-play site\.ts.*)$/.exec(rejection) ?? [];
  const roles = command.match(/(?<=--role )\S+/g);
  const hosts = /--limit (\S+)/.exec(command)?.[1]?.split(',');
  return { ...(roles && { roles }), ...(hosts && { hosts }) };
}
