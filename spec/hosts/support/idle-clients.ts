import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { FRONT_PORT, VIP } from './cluster.ts';
import { IN_LAB } from './project.ts';

const CLIENTS = `(async () => {
  let closed = 0;
  for (let count = 0; count < 6; count++)
    (await require('amqplib').connect('amqp://admin:lab-admin-password@${VIP}:${FRONT_PORT}?heartbeat=600'))
      .on('error', () => {})
      .on('close', () => closed++);
  console.log('connected');
  process.stdin.once('data', () => console.log(String(closed)));
})()`;

/** Connects six idle clients to the virtual IP, two for each healthy broker. @returns how many were disconnected during the work */
export async function closedDuring(work: () => Promise<unknown>): Promise<number> {
  const [program = '', ...args] = [...IN_LAB, process.execPath, '--input-type=commonjs', '-e', CLIENTS];
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'], timeout: 600_000 });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  try {
    assert.equal((await lines.next()).value, 'connected');
    await work();
    child.stdin.write('\n');
    return Number((await lines.next()).value);
  } finally {
    child.kill();
  }
}
