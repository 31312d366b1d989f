// @ts-check
// Runs one busy loop for each core on every host of a cluster, and counts the false alarms in the hosts' logs.
// `node spec/hosts/counts/cpu-load.mjs [--name LAB] [--inventory FILE] [--seconds 600]`
import { names } from '../../bench/lab.mjs';
import { healthyCluster } from './cluster.mjs';

/** Commands that print one line for each alarm. */
const ALARMS = {
  'nodes that a broker gave up':
    "grep -ahE 'node .* down: |inconsistent_database' /var/log/rabbitmq/rabbit@*.log",
  'brokers that closed their ports':
    "grep -ah 'ts-play: this broker has lost' /var/log/rabbitmq/rabbit@*.log",
  'brokers that HAProxy gave up': "journalctl -q -u haproxy | grep 'Server .* is DOWN'",
  'changes of the state of Keepalived': "journalctl -q -u keepalived | grep 'Entering .* STATE'",
};

const { lab, count: seconds, status } = await healthyCluster('seconds', 600);

/** @param {string} command */
async function linesOf(command) {
  const replies = await Promise.all(names.map((host) => lab.exec(host, `${command} || :`)));
  return replies.flatMap(({ stdout }) => stdout.split('\n').filter(Boolean));
}

const earlier = new Set(await linesOf(Object.values(ALARMS).join('; ')));
const load = `for core in $(seq "$(nproc)"); do timeout --foreground ${seconds} sh -c 'while :; do :; done' & done; wait`;
await Promise.all(names.map((host) => lab.exec(host, load, seconds + 120)));
for (const [what, command] of Object.entries(ALARMS)) {
  const found = (await linesOf(command)).filter((line) => !earlier.has(line));
  console.log([`${what}: ${found.length}`, ...found].join('\n  '));
  if (found.length > 0) process.exitCode = 1;
}
const { code, stdout } = await status();
console.log(code === 0 ? `healthy after ${seconds} s of load` : stdout);
if (code !== 0) process.exitCode = 1;
