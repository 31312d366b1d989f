import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { alertRules, inDocs, prometheusProgram } from './support/prometheus.ts';

/** Samples in promtool's notation, one a minute. */
type Series = Readonly<Record<string, string>>;

/** The alert fires after 70 minutes of `bad`, and not after those of `good`. Both are the values of `series`, beside the `others`. */
interface Case {
  readonly series: string;
  readonly bad: string;
  readonly good: readonly string[];
  readonly others?: Series;
}

const MINUTES = 70;
const DAY = 86_400;
const always = (value: number) => `${value}+0x${MINUTES}`;
const steady = (series: string, bad: number, good: number, others: Series = {}): Case => ({
  series,
  bad: always(bad),
  good: [always(good)],
  others,
});
const broker = (metric: string) => `rabbitmq_${metric}{job="rabbitmq", instance="a"}`;
const up = (job: string, instance = 'a') => `up{job="${job}", instance="${instance}"}`;
const queue = (metric: string, on = 'a') =>
  `rabbitmq_detailed_queue_${metric}{job="rabbitmq-queues", instance="${on}", vhost="/", queue="q"}`;
const proxy = (metric: string, more = '') =>
  `haproxy_${metric}{job="haproxy", instance="a", proxy="rabbitmq_cluster-mqtt"${more}}`;
const EXPIRY = 'probe_ssl_earliest_cert_expiry{job="rabbitmq-tls", instance="a"}';
const DISK_LIMIT = { [broker('disk_space_available_limit_bytes')]: always(100) };
/** A restart of some minutes. */
const BRIEFLY = `0+0x${MINUTES - 3} 1 1 1`;

const CASES: Readonly<Record<string, Case>> = {
  RabbitMQBrokerDown: steady(up('rabbitmq'), 0, 1),
  RabbitMQNoMajority: steady(up('rabbitmq'), 0, 1, {
    [up('rabbitmq', 'b')]: always(0),
    [up('rabbitmq', 'c')]: always(1),
  }),
  RabbitMQPartition: steady(up('rabbitmq', 'b'), 1, 0, {
    [broker('unreachable_cluster_peers_count')]: always(1),
  }),
  RabbitMQMemoryAlarm: steady(broker('alarms_memory_used_watermark'), 1, 0),
  RabbitMQDiskAlarm: steady(broker('alarms_free_disk_space_watermark'), 1, 0),
  RabbitMQMemoryNearLimit: steady(broker('process_resident_memory_bytes'), 81, 79, {
    [broker('resident_memory_limit_bytes')]: always(100),
  }),
  RabbitMQDiskNearLimit: steady(broker('disk_space_available_bytes'), 199, 201, DISK_LIMIT),
  RabbitMQDiskFullSoon: {
    series: broker('disk_space_available_bytes'),
    bad: '9000-10x70',
    good: ['9000-1x70'],
    others: DISK_LIMIT,
  },
  RabbitMQMessagesDropped: {
    series: broker('global_messages_unroutable_dropped_total'),
    bad: '0+1x70',
    good: [always(9)],
  },
  RabbitMQOpenFilesNearLimit: steady(broker('process_open_fds'), 81, 79, {
    [broker('process_max_fds')]: always(100),
  }),
  // The leader moves after 55 minutes. A queue may be small, level or shrinking.
  RabbitMQQueueGrowing: {
    series: queue('messages_ready'),
    bad: '_x56 2560+10x14',
    good: ['_x56 0+10x14', '_x56 2550+0x14', '_x56 2500-10x14'],
    others: { [queue('messages_ready', 'b')]: '2000+10x55 stale' },
  },
  RabbitMQQueueWithoutConsumers: steady(queue('consumers'), 0, 1, { [queue('messages_ready')]: always(5) }),
  HAProxyDown: steady(up('haproxy'), 0, 1),
  HAProxyWithoutBroker: steady(proxy('backend_active_servers'), 0, 1),
  HAProxyBrokerDown: { series: proxy('server_status', ', state="DOWN"'), bad: always(1), good: [BRIEFLY] },
  HAProxyBrokerDrained: {
    series: proxy('server_status', ', state="DRAIN"'),
    bad: always(1),
    good: [BRIEFLY],
  },
  HAProxyConnectionsNearLimit: steady(proxy('frontend_current_sessions'), 81, 79, {
    [proxy('frontend_limit_sessions')]: always(100),
  }),
  VirtualIPDown: steady('probe_success{job="rabbitmq-vip"}', 0, 1),
  CertificateExpiresSoon: { series: EXPIRY, bad: always(29 * DAY), good: [always(31 * DAY), always(1)] },
  CertificateExpired: steady(EXPIRY, 1, DAY),
  TLSHandshakeFails: steady('probe_success{job="rabbitmq-tls"}', 0, 1),
  ProbesMissing: steady(up('rabbitmq-tls'), 0, 1),
};

function testOf(alert: string, all: Series, isFiring: boolean): object {
  return {
    interval: '1m',
    input_series: Object.entries(all).map(([series, values]) => ({ series, values })),
    promql_expr_test: [
      {
        expr: `count(ALERTS{alertname="${alert}", alertstate="firing"})`,
        eval_time: `${MINUTES}m`,
        exp_samples: isFiring ? [{ labels: '{}', value: 1 }] : [],
      },
    ],
  };
}

describe('the alert rules @ci', function () {
  this.timeout('5m');

  const PROMTOOL = prometheusProgram('promtool');

  before(function () {
    if (spawnSync(PROMTOOL, ['--version']).error) this.skip();
  });

  function promtool(...args: readonly string[]): string {
    const { status, stdout, stderr } = spawnSync(PROMTOOL, args, { encoding: 'utf8' });
    assert.equal(status, 0, stdout + stderr);
    return stdout;
  }

  it('are valid, and so is the configuration that loads them', () => {
    const found = new RegExp(`SUCCESS: ${alertRules().length} rules found`);
    assert.match(promtool('check', 'rules', inDocs('alerts.yml')), found);
    assert.match(promtool('check', 'config', inDocs('prometheus.yml')), found);
  });

  it('fire for their faults, and not without them', () => {
    assert.deepEqual(
      Object.keys(CASES),
      alertRules().map(({ alert }) => alert),
    );
    const tests = Object.entries(CASES).flatMap(([alert, { series, bad, good, others }]) =>
      [bad, ...good].map((values) => testOf(alert, { ...others, [series]: values }, values === bad)),
    );
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-alerts-'));
    try {
      const file = join(folder, 'tests.json');
      const rules = { rule_files: [inDocs('alerts.yml')], evaluation_interval: '10m' };
      writeFileSync(file, JSON.stringify({ ...rules, tests }));
      assert.match(promtool('test', 'rules', file), /SUCCESS/);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
});
