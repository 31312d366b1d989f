import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../../support/polling.ts';
import { alertRules, inDocs, prometheusProgram } from '../../support/prometheus.ts';
import { ADMIN_CURL, BROKERS } from '../support/cluster.ts';
import { setInventory } from '../support/init-cluster.ts';
import { type Ended, lab, on, site, troubles } from '../support/lab.ts';
import { inLab, setWithTls } from './support.ts';

const [HOST, , KILLED] = BROKERS;
/** The controller in the lab's network. */
const PROMETHEUS = '192.0.2.1:9090';
const QUEUE = 'http://192.0.2.11:15672/api/queues/%2F/watched';
/** RabbitMQ has it since 3.13. */
const NEWER = 'rabbitmq_unreachable_cluster_peers_count';

const SERVE = `timeout 1200 "$1" --config.file="$2" --web.listen-address=127.0.0.1:9115 &
timeout 1200 "$3" --config.file="$4" --storage.tsdb.path="$5" --web.listen-address=${PROMETHEUS} --web.enable-lifecycle
kill $!`;

/** The labels of the series that Prometheus finds for an expression; none while it starts. */
async function found(expression: string): Promise<readonly Readonly<Record<string, string>>[]> {
  const url = `http://${PROMETHEUS}/api/v1/query`;
  const text = await on(HOST, `curl -sf ${url} --data-urlencode 'query=${expression}'`).catch(
    () => undefined,
  );
  return text === undefined
    ? []
    : JSON.parse(text).data.result.map(({ metric }: { metric: object }) => metric);
}

async function alerts(state: string): Promise<readonly string[]> {
  const all = await found(`ALERTS{alertstate=~"${state}"}`);
  return all.map(({ alertname, instance }) => `${alertname} ${instance}`).sort();
}

/** Adds tests of docs/alerts.yml with a real Prometheus, for a lab on which site.ts has built the cluster. */
export function describeMonitoring(): void {
  describe('Prometheus with the files of the manual', () => {
    let folder = '';
    let serving: Promise<Ended> | undefined;

    before(async () => {
      folder = mkdtempSync(join(tmpdir(), 'ts-play-prometheus-'));
      await setWithTls(folder, { haproxy_metrics_port: 8405 });
      const played = await site();
      assert.equal(played.code, 0, troubles(played));
      await on(HOST, `${ADMIN_CURL} -sSf -X PUT -d '{"durable": true}' ${QUEUE}`);
      const blackbox = [prometheusProgram('prometheus-blackbox-exporter'), inDocs('blackbox.yml')];
      const prometheus = [prometheusProgram('prometheus'), inDocs('prometheus.yml'), join(folder, 'data')];
      serving = inLab(['sh', '-c', SERVE, 'sh', ...blackbox, ...prometheus]);
    });

    after(async () => {
      await on(HOST, `curl -s -X POST http://${PROMETHEUS}/-/quit; ${ADMIN_CURL} -s -X DELETE ${QUEUE}`);
      await serving;
      rmSync(folder, { recursive: true, force: true });
      await lab('up');
      await on(KILLED, 'timeout 300 systemctl is-system-running --wait || :');
      await setInventory('{}');
      const played = await site();
      assert.equal(played.code, 0, troubles(played));
    });

    it('has series for each selector of the rules', async () => {
      const isOld = /^3\.(\d|1[0-2])\./.test(await on(HOST, 'dpkg-query -W rabbitmq-server | cut -f2'));
      const selectors = alertRules().flatMap(({ expr }) => expr.match(/\w+\{[^}]*\}/g) ?? []);
      let missing = [...new Set(selectors)].filter((each) => !(isOld && each.startsWith(NEWER)));
      const stillMissing = async () => {
        const answers = await Promise.all(missing.map(found));
        missing = missing.filter((_, index) => answers[index]?.length === 0);
        return missing;
      };
      await until(
        () => found('count(up) == 11'),
        (series) => series.length > 0,
        120,
      );
      await until(stillMissing, (left) => left.length === 0, 120);
    });

    it('reports the certificate, which expires in 20 days, and nothing else', async () => {
      const wanted = ['CertificateExpiresSoon hadoop001:5671', 'CertificateExpiresSoon hadoop002:5671'];
      assert.deepEqual(
        await until(
          () => alerts('firing'),
          (now) => now.length >= 2,
          120,
        ),
        wanted,
      );
    });

    it('reports a killed broker', async () => {
      await lab('kill', KILLED);
      const wanted = `RabbitMQBrokerDown ${KILLED}:15692`;
      const firing = await until(
        () => alerts('firing'),
        (now) => now.includes(wanted),
        300,
      );
      assert.ok((await alerts('pending|firing')).includes(`HAProxyBrokerDown ${HOST}:8405`));
      assert.doesNotMatch(firing.join(), /NoMajority|VirtualIPDown|WithoutBroker/);
    });
  });
}
