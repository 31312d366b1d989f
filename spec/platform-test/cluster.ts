import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { sh } from '../../lib/index.ts';
import { inputError } from '../../lib/util/errors.ts';
import { clusterTemplate } from '../../roles/program/cluster-template.ts';
import { playedOf } from '../hosts/support/lab.ts';
import { assertUnchanged } from '../hosts/support/outcomes.ts';
import { commandsBelow } from '../hosts/support/readme.ts';
import type { Workstation } from '../hosts/templates/workstation.ts';
import { until } from '../support/polling.ts';
import type { Platform } from './platform.ts';
import { addNote, skipWithout } from './row.ts';
import { OPS } from './scripts.ts';
import { output, type Servers } from './servers.ts';

export interface ClusterOptions {
  readonly vip?: string;
  readonly subnet?: string;
}

/** The options of `ts-play init` that describe the servers. As in the README, the first two are proxies too. */
function answersFor(servers: Servers, { vip, subnet }: ClusterOptions): Record<string, string> {
  const names = servers.map(({ name }) => name);
  const proxies = names.slice(0, 2).join();
  return { brokers: names.join(), user: OPS, ...(vip && { proxies, vip }), ...(subnet && { subnet }) };
}

/** @throws PlayError for what `init` would reject only after the other tests */
export function validateCluster(servers: Servers, options: ClusterOptions): void {
  const answers = answersFor(servers, options);
  for (const option of Object.keys(answers)) {
    const mistake = clusterTemplate.mistakeIn(option, answers);
    if (mistake) throw inputError(mistake, { next: 'npm run test:platform -- --help' });
  }
}

/** Runs the README's commands. The checks run on the hosts, because the controller may reach only their SSH port. */
export function describeCluster(
  { servers, hasApt }: Platform,
  options: ClusterOptions,
  workstation: Workstation,
  home: string,
): void {
  describe("the README's cluster", () => {
    const [init = '', , ...runs] = commandsBelow('Your own servers');
    const [first] = servers;
    const last = servers.at(-1) ?? first;

    /** Warnings are allowed, because the packages of an old release cause some. */
    async function shell(line: string) {
      const ended = await workstation.shell(line);
      assert.equal(ended.code, 0, `${line}\n${ended.stdout}${ended.stderr}`);
      return ended;
    }

    before(async function () {
      const answers = { ...answersFor(servers, options), ...(!hasApt && { rabbitmq: 'upstream' }) };
      const words = Object.entries(answers).map(([name, value]) => `--${name} ${value}`);
      if (!hasApt) addNote(this, 'with `--rabbitmq upstream`');
      workstation.directory = home;
      await shell(`${/ts-play init .*?(?=--brokers)/.exec(init)} ${words.join(' ')} --no-host-keys`);
      workstation.enter('cluster');
      await shell('ln -s ../node_modules .');
      const isFiltered = "if firewall-cmd --state || ufw status | grep -q ': active'; then echo yes; fi";
      const states = await Promise.all(servers.map(({ open }) => output(open, isFiltered)));
      const hasFirewall = states.some((state) => state.endsWith('yes'));
      if (hasFirewall) addNote(this, 'with `rabbit_firewall: manage`');
      const vars = {
        ...(hasFirewall && { rabbit_firewall: 'manage' }),
        // It has an effect only on a release whose package is older than RabbitMQ 4.
        ha_policy_replication: 'mirrored',
        // Otherwise status.ts reports that the cluster can't lose a host.
        rabbit_status_accept: servers.length < 3 ? ['cluster', 'queues', 'address'] : undefined,
      };
      writeFileSync(join(workstation.directory, 'group_vars/all/platform.yml'), stringify(vars));
    });

    it("is built by the README's commands", async function () {
      for (const line of runs) await shell(line);
      const status = JSON.parse(await output(first.open, 'rabbitmqctl -q cluster_status --formatter json'));
      assert.equal(status.running_nodes.length, servers.length);
      const release = await output(first.open, 'rabbitmqctl -q version');
      addNote(
        this,
        `on ${servers.length} ${servers.length === 1 ? 'host' : 'hosts'} with RabbitMQ ${release}`,
      );
    });

    it('stays as it is in a second run', async () => {
      assertUnchanged(playedOf(await shell('ts-play site.ts --output json')));
    });

    it('delivers a message from the first broker to the last', async () => {
      const vault = parse((await shell('ts-play vault view group_vars/all/vault.yml')).stdout);
      const request = (method: string, path: string, body: object) =>
        sh`address=$(ss -Hltn 'sport = :15672' | awk '{ print $4; exit }' | sed 's/^[*]/127.0.0.1/')
curl -gfsS -u ${`admin:${vault.rabbit_admin_password}`} -H content-type:application/json -X ${method} -d ${JSON.stringify(body)} "http://$address/api/"${path}`.reveal();
      const message = { routing_key: 'zz', payload: 'hello', payload_encoding: 'string', properties: {} };
      const queue = { durable: true, arguments: { 'x-queue-type': 'quorum' } };
      await output(first.open, request('PUT', 'queues/%2F/zz', queue));
      await output(first.open, request('POST', 'exchanges/%2F/amq.default/publish', message));
      const get = request('POST', 'queues/%2F/zz/get', {
        count: 1,
        ackmode: 'ack_requeue_false',
        encoding: 'auto',
      });
      await until(
        () => output(last.open, get),
        (answer) => answer.includes('"payload":"hello"'),
        30,
      );
    });

    it('answers AMQP clients on the virtual IP', async function () {
      const [address] = options.vip?.split('/') ?? skipWithout(this, '`--vip` for HAProxy and Keepalived');
      const greet = `exec 3<>/dev/tcp/${address}/5673; printf "AMQP\\0\\0\\11\\1" >&3; timeout 3 cat <&3`;
      assert.match(await output(last.open, `bash -c '${greet}' | tr -cd '[:print:]'`), /RabbitMQ/);
    });
  });
}
