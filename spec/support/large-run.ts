import type { RunEvent, Status } from '../../lib/model/results/events.ts';
import type { RecordedEvent, RecordedRun } from '../../lib/model/results/recorded-run.ts';
import { NO_TASKS } from './recorded-events.ts';
import { timed } from './recorded-run.ts';

const ROLES = ['base', 'users', 'nginx', 'app', 'monitoring'];
const NONE = { ...NO_TASKS, roundTrips: 12 };

const DIFF = `--- /etc/nginx/nginx.conf
+++ /etc/nginx/nginx.conf
@@ -1,4 +1,5 @@
 user www-data;
-worker_processes 2;
+worker_processes auto;
+worker_rlimit_nofile 65536;
 events {`;

/** The events of a run that takes 10 minutes: each host changes some files, every 50th fails. */
export function largeRun(hosts: number, tasks: number): RecordedRun {
  const names = Array.from({ length: hosts }, (_, host) => `web${String(host + 1).padStart(3, '0')}`);
  const play = 'web servers';
  const events: RecordedEvent[] = [];
  const add = (at: number, event: RunEvent) => events.push({ at, event });
  add(0, { type: 'run', playbook: 'site.ts', check: false, plays: [{ play, hosts: names }] });
  add(0, { type: 'play', play, hosts: names });
  for (const [index, host] of names.entries()) {
    let now = 500 + (index % 10) * 40 + Math.floor(index / 100) * 110_000;
    for (let task = 0; task < tasks; task += 1) {
      const role = ROLES[Math.floor((task / tasks) * ROLES.length)] ?? '';
      const ref = { id: `${host}/${task}`, play, role, host, task: `file /etc/${role}/part-${task}.conf` };
      const fails = index % 50 === 17 && task === tasks - 5;
      const changes = !fails && (task * 7 + index) % 23 === 0;
      const status: Status = fails ? 'failed' : changes ? 'changed' : 'ok';
      const durationMs = status === 'ok' ? 0 : 1500 + ((index * 31 + task * 17) % 40) * 150;
      now += durationMs;
      if (fails) {
        for (const line of [
          'nginx: [emerg] unknown directive "worker_procesess"',
          'nginx: configuration test failed',
        ])
          add(now, { type: 'output', ...ref, stream: 'stderr', line });
      }
      add(now, {
        type: 'task',
        ...ref,
        status,
        changes: changes ? [{ what: 'content' }, { what: 'mode', from: '0600', to: '0644' }] : [],
        ...(changes ? { diff: DIFF } : {}),
        ...(fails
          ? {
              error: {
                kind: 'failed',
                what: 'the script failed with exit code 1',
                where: 'site.ts:12:5',
                next: 'nginx -t',
              },
            }
          : {}),
        durationMs,
      });
      if (fails) break;
    }
  }
  events.sort((one, other) => one.at - other.at);
  const failed = (index: number) => (index % 50 === 17 ? 1 : 0);
  const recap = names.map(
    (host, index) => [host, { ...NONE, ok: tasks - 5, changed: 5, failed: failed(index) }] as const,
  );
  add(600_000, {
    type: 'recap',
    exitCode: 2,
    durationMs: 600_000,
    hosts: Object.fromEntries(recap),
  });
  return timed(events);
}
