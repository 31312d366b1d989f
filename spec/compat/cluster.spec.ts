import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { askRecorded } from '../../roles/domain/cluster-address/record.ts';
import { isDrained, lasting } from '../../roles/domain/markers/drained.ts';
import { markOf } from '../../roles/domain/markers/out-of-service.ts';
import { serverOn } from '../../roles/domain/rolling/brokers/components.ts';
import { drainForgotten } from '../../roles/domain/rolling/brokers/drain-components.ts';
import { readBackup } from '../../roles/operations/rabbit-restore/backup.ts';
import { readRestorable } from '../../roles/operations/support/backup-reader.ts';
import type { Watchdog } from '../../roles/rabbit-status/watchdog.ts';
import { withStubs } from '../roles/domain/rabbitmq/erlang/stubbed.ts';
import { releasesSince } from './releases.ts';
import { FIXTURES, Site, succeeded } from './site.ts';

for (const release of releasesSince('dc1be971')) {
  describe(`a backup of the release ${release} @ci`, () => {
    it('is found in its directory, and has all definitions', () => {
      const { document } = readBackup(join(FIXTURES, release, 'backups'), undefined);
      const { entities, exclusiveQueues, missingExchanges } = readRestorable(document);
      assert.deepEqual(entities.map(({ title }) => title).sort(), [
        'binding of queue orders to events by order.# on shop',
        'exchange events on shop',
        'global parameter cluster_name',
        'permissions of admin on /',
        'permissions of admin on shop',
        'policy ha-all on /',
        ...(releasesSince('d823ab28').includes(release) ? ['policy ha-all-dead-letters on /'] : []),
        'queue orders on shop',
        'user admin',
        // `haproxy_check: member` creates this user.
        ...(releasesSince('af848bc3').includes(release) ? ['user ts-play-haproxy'] : []),
        'virtual host /',
        'virtual host shop',
      ]);
      assert.deepEqual([exclusiveQueues, missingExchanges], [[], []]);
    });
  });

  describe(`a host that the release ${release} has drained @ci`, () => {
    const site = new Site();

    beforeEach(() => {
      site.resetSystem();
      const archive = join(FIXTURES, release, 'drained.tar.gz');
      const paths = '--transform=s,^var/lib/ts-play,var,;s,^etc,system/etc,';
      execFileSync('tar', ['--no-same-owner', paths, '-xzf', archive], { cwd: site.folder });
    });
    after(() => site.dispose());

    it('is still drained', () => assert.equal(succeeded(site.shell(`${isDrained} && echo yes`)), 'yes\n'));

    it('has only markers and drop-ins that the current code manages', () => {
      const { script } = drainForgotten('hadoop002')
        .assess({ code: 0, stdout: 'removes\nasked', stderr: '' }, [])
        .apply();
      succeeded(site.shell(`systemctl() { :; }\n${script}`));
      const server = lasting(serverOn({ name: 'hadoop002', address: '192.0.2.12', port: 5672 }, 'hadoop002'));
      assert.deepEqual(readdirSync(site.path('var/rabbitmq/out')), [basename(markOf(server))]);
      assert.deepEqual(readdirSync(site.path('system/etc/systemd/system')), []);
    });
  });
}

interface Parameter {
  readonly name: string;
  readonly value: Readonly<Record<string, number | readonly string[]>>;
}

/** A global parameter as RabbitMQ stores it. */
function erlangOf({ name, value }: Parameter): string {
  const binary = (text: string) => `<<${JSON.stringify(text)}>>`;
  const pairs = Object.entries(value).map(
    ([key, each]) => `{${binary(key)}, ${typeof each === 'number' ? each : `[${each.map(binary)}]`}}`,
  );
  return `put('${name}', [${pairs}])`;
}

for (const release of releasesSince('76c2a492'))
  describe(`a large cluster of the release ${release} @ci`, () => {
    const site = new Site();
    const backup = gunzipSync(readFileSync(join(FIXTURES, release, 'large-backup.json.gz'))).toString();

    before(() => site.reset());
    after(() => site.dispose());

    it('has the cluster address of each host', () => {
      cpSync(join(FIXTURES, release, 'addresses.1'), site.path('var/addresses.1'));
      const stdout = succeeded(site.shell(`${askRecorded.script}`));
      assert.deepEqual(
        askRecorded.parse({ code: 0, stdout, stderr: '' }),
        [1, 2, 3].map((n) => ({ address: `192.0.2.1${n}`, network: '192.0.2.0/24', host: `hadoop00${n}` })),
      );
    });

    it('has all its created resources in a record with several parts', () => {
      const all: readonly Parameter[] = JSON.parse(backup).global_parameters;
      const parts = all.filter(({ name }) => name.startsWith('ts-play-made'));
      assert.deepEqual(parts.map(({ name }) => name).sort(), ['ts-play-made', 'ts-play-made-1']);
      const count = withStubs(
        ['made:record'],
        '({rabbit_runtime_parameters, value_global}, [Name]) -> get(Name)',
        `${parts.map(erlangOf)}, #{made := #{<<"things">> := Things}} = Made@record(),
length([Thing || Thing <- Things, binary:match(Thing, <<"xxxx">>) =/= nomatch])`,
      );
      assert.equal(count, '200');
    });

    it('has a backup from which no part of that record is restored', () => {
      site.write({ 'backup.json': backup });
      const { entities } = readRestorable(readBackup(site.path('backup.json'), undefined).document);
      const titles = (start: string) =>
        entities.map(({ title }) => title).filter((title) => title.startsWith(start));
      assert.equal(titles('exchange xxxx').length, 200);
      assert.deepEqual(titles('global parameter'), ['global parameter cluster_name']);
    });
  });

for (const release of releasesSince('af848bc3'))
  describe(`the state of a watchdog of the release ${release} @ci`, () => {
    const site = new Site();
    after(() => site.dispose());

    it('is reported whole, and stays after the next entry', () => {
      const json = readFileSync(join(FIXTURES, release, 'watchdog.1'), 'utf8');
      const recent: Watchdog['recent'] = JSON.parse(json);
      assert.equal(recent[0]?.text, 'restarting the stopped leader of the mirrored queue "café"');
      assert.equal(recent[1]?.text, 'this broker accepts clients again');
      site.write({ '.ts-play-watchdog.1': json });
      const binary = (text: string) => `<<${[...Buffer.from(text)]}>>`;
      const entries = recent.map(
        ({ time, text }) => `#{<<"time">> => ${time}, <<"text">> => ${binary(text)}}`,
      );
      // OTP has no JSON library before release 27.
      const results = withStubs(
        ['watchdog_log:read', 'watchdog_log:handle'],
        `({init, get_argument}, [home]) -> {ok, [[${binary(site.folder)}]]}; ({init, get_status}, []) -> {started, started};
({logger, _}, _) -> ok; ({rabbit_json, decode}, [${binary(json)}]) -> [${entries}];
({rabbit_json, encode}, [All]) -> put(written, All), ""`,
        `#{recent := Recent} = Watchdog_log@read(), Watchdog_log@handle({log, <<"next">>}),
[Recent =:= [${entries}], tl(get(written)) =:= Recent]`,
      );
      assert.equal(results, '[true,true]');
    });
  });
