// The faults. Each function injects at least one, checks what happened on the host, and returns how many it has injected.
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { between, check, pause } from './bench.mjs';
import { fakeClock } from './clock.mjs';

const LOG = '/root/faults/log';
/** Ends the process of sshd that serves a login. */
const DROP = 'kill -KILL $(pgrep -f "^sshd: root@notty") 2>/dev/null || :';

/** Tasks that log their begin and their end. Each prints a line at the end and takes some time. */
const STEPS = `...Array.from({ length: 30 }, (_, i) => action({ title: \`step \${i}\`,
  run: sh\`echo begin \${i} >>${LOG}; date +%F >>${LOG}.clock; echo first; sleep 0.\${i % 5}; echo result \${i}; echo end \${i} >>${LOG}\` }))`;
const logOf = (numbers) => numbers.flatMap((i) => [`begin ${i}`, `end ${i}`]).join('\n');
const ALL = Array.from({ length: 30 }, (_, i) => i);

/** Every step ran once, and its result arrived once. */
async function checkSteps(bench, run) {
  check(run.code === 0, `exit ${run.code}`, run);
  check((await bench.on(`cat ${LOG}`)) === logOf(ALL), 'a step did not run exactly once', run);
  const results = run.events.flatMap(({ type, line }) =>
    type === 'output' && /^result/.test(line) ? [line] : [],
  );
  check(results.join() === ALL.map((i) => `result ${i}`).join(), `lost results: ${results}`, run);
  check(
    (await bench.on('ls -d /dev/shm/ts-play-log-*/shell 2>/dev/null || :')) === '',
    'a log was left',
    run,
  );
}

async function connections(bench, count) {
  const run = bench.play(await bench.playbook(STEPS));
  let drops = 0;
  while (!run.output.stdout.includes('applying') && !run.isOver()) await pause(20);
  while (!run.isOver() && drops < count) {
    await pause(between(0, 600));
    if (run.output.stdout.includes('result 28') || run.isOver()) break;
    if ((await bench.on(`pgrep -f "^sshd: root@notty" >/dev/null && echo on || :`)) !== 'on') continue;
    await bench.on(DROP);
    drops += 1;
  }
  await checkSteps(bench, await run.ended);
  return drops;
}

/** A file with a handler between two slow steps. Overlapping steps or a lost handler would show in the log. */
const SITE = `action({ title: 'one', run: sh\`echo begin 1 >>${LOG}; sleep 0.7; echo end 1 >>${LOG}\` }),
  file({ path: '/root/faults/etc', content: 'new\\n' }, { notify: { name: 'restart', script: sh\`echo restarted >>/root/faults/restarts\` } }),
  action({ title: 'two', run: sh\`echo begin 2 >>${LOG}; sleep 0.7; echo end 2 >>${LOG}\` })`;

async function controller(bench) {
  const file = await bench.playbook(SITE);
  const first = bench.play(file);
  while (!first.output.stdout.includes('connected') && !first.isOver()) await pause(20);
  await pause(between(0, 3000));
  first.kill('SIGKILL');
  await first.ended;
  const next = await bench.play(file, '--wait').ended;
  check(next.code === 0, `the next run: exit ${next.code}`, next);
  await checkOverlap(bench, next);
  const state = await bench.on('cat /root/faults/etc; sort -u /root/faults/restarts');
  check(state === 'new\nrestarted', `the handler did not run: ${state}`, next);
  return 1;
}

async function checkOverlap(bench, run) {
  const log = (await bench.on(`cat ${LOG}`)).split('\n');
  const pairs = log.every((line, i) =>
    i % 2 === 0 ? line.startsWith('begin') : line === log[i - 1].replace('begin', 'end'),
  );
  check(pairs && log.length % 2 === 0, `steps overlapped or did not end: ${log.join(', ')}`, run);
}

async function power(bench) {
  const file = await bench.playbook(SITE);
  const first = bench.play(file);
  while (!first.output.stdout.includes('applying') && !first.isOver()) await pause(20);
  await pause(between(0, 1500));
  await bench.lab('kill');
  await bench.lab('start');
  const cut = await first.ended;
  check(cut.code === 2 || cut.code === 4 || cut.code === 0, `exit ${cut.code}`, cut);
  const next = await bench.play(file).ended;
  check(next.code === 0, `the next run: exit ${next.code}`, next);
  const begun = (await bench.on(`grep -c 'begin 1' ${LOG}`)).split('\n');
  check(Number(begun) <= 2, `step 1 ran ${begun} times in two runs`, next);
  const state = await bench.on('cat /root/faults/etc; sort -u /root/faults/restarts');
  check(state === 'new\nrestarted', `the handler did not run: ${state}`, next);
  return 1;
}

async function controllers(bench) {
  const file = await bench.playbook(SITE);
  const runs = [bench.play(file, '--wait'), bench.play(file, '--wait')];
  for (const run of runs) check((await run.ended).code === 0, 'a run failed', await run.ended);
  await checkOverlap(bench, await runs[0].ended);
  return 1;
}

/** The size of the file whose copy is interrupted, in MiB. */
const BIG = 1024;

async function copy(bench) {
  const big = join(bench.folder, 'big');
  const part = Buffer.alloc(1024 * 1024, String(between(0, 1)));
  const handle = await open(big, 'w');
  for (let i = 0; i < BIG; i += 1) await handle.write(part);
  await handle.close();
  const run = bench.play(await bench.playbook(`file({ path: '/root/faults/big', source: '${big}' })`));
  while ((await bench.on('ls /var/tmp/ts-play-*/*.part 2>/dev/null || :')) === '' && !run.isOver())
    await pause(20);
  await pause(between(0, 2000));
  await bench.on(DROP);
  const end = await run.ended;
  check(end.code === 0, `exit ${end.code}`, end);
  const hash = createHash('sha256');
  await pipeline(createReadStream(big), hash);
  const sum = hash.digest('hex');
  check((await bench.on('sha256sum </root/faults/big')).startsWith(sum), 'the file differs', end);
  check((await bench.on('ls -d /var/tmp/ts-play-* 2>/dev/null || :')) === '', 'an upload was left', end);
  return 1;
}

/** A file system in memory that a fault makes unusable, and a task that writes there. */
function disk(fault, expected, repair) {
  return async (bench) => {
    const at = '/root/faults/disk';
    await bench.on(`mkdir ${at}; mount -t tmpfs -o size=256k tmpfs ${at}; echo old >${at}/file`);
    try {
      await bench.on(fault.replaceAll('AT', at));
      const file = await bench.playbook(`file({ path: '${at}/file', content: 'x'.repeat(100_000) })`);
      const run = await bench.play(file).ended;
      check(run.code === 2 && expected.test(run.stdout), `exit ${run.code}, without the reason`, run);
      check((await bench.on(`cat ${at}/file`)) === 'old', 'the file was damaged', run);
      await bench.on(repair.replaceAll('AT', at));
      const next = await bench.play(file).ended;
      check(next.code === 0, `the next run: exit ${next.code}`, next);
    } finally {
      await bench.on(`umount ${at}`);
    }
    return 1;
  };
}

async function sshd(bench) {
  const run = bench.play(await bench.playbook(STEPS));
  while (!run.output.stdout.includes('applying') && !run.isOver()) await pause(20);
  await pause(between(0, 3000));
  await bench.on(`systemctl stop ssh; ${DROP}; sleep 4; systemctl reset-failed ssh; systemctl start ssh`);
  await checkSteps(bench, await run.ended);
  return 1;
}

async function hung(bench) {
  const tasks = "action({ title: 'hung', run: sh`sleep 300` }, { timeLimit: 2 })";
  const run = await bench.play(await bench.playbook(tasks)).ended;
  check(run.code === 2 && /timed out after 2 s/.test(run.stdout), `exit ${run.code}`, run);
  check((await bench.on('pgrep -fx "sleep 300" || echo none')) === 'none', 'the command still runs', run);
  return 1;
}

/** All processes of sshd and of the run stop for some seconds, like on a host without memory. */
async function frozen(bench) {
  const run = bench.play(await bench.playbook(STEPS));
  while (!run.output.stdout.includes('applying') && !run.isOver()) await pause(20);
  await pause(between(0, 3000));
  await bench.on(
    'pids=$(pgrep "sshd|^sh$|ts-play|tee" | grep -vx $$); kill -STOP $pids || :; sleep 8; kill -CONT $pids || :',
  );
  await checkSteps(bench, await run.ended);
  return 1;
}

/** The clocks of the host and of the controller jump, forwards and backwards, by up to two days. */
async function clock(bench) {
  const clocks = await fakeClock(bench);
  try {
    const run = bench.playIn(clocks.env, await bench.playbook(STEPS));
    while (!run.output.stdout.includes('applying') && !run.isOver()) await pause(20);
    let jumps = 0;
    while (!run.isOver()) {
      await clocks.set(Math.round(between(-172_800, 172_800)));
      jumps += 1;
      await pause(between(200, 2000));
    }
    const end = await run.ended;
    const seen = await bench.on(`sort -u ${LOG}.clock | wc -l`);
    check(Number(seen) > 1, 'the clock did not jump for the scripts', end);
    await checkSteps(bench, end);
    return jumps;
  } finally {
    await clocks.end();
  }
}

/** The network fails without a word, for longer than the connection survives. */
async function network(bench) {
  const run = bench.play(await bench.playbook(STEPS));
  while (!run.output.stdout.includes('applying') && !run.isOver()) await pause(20);
  await pause(between(0, 3000));
  await bench.lab('cut');
  await pause(between(1000, 60_000));
  await bench.lab('heal');
  await checkSteps(bench, await run.ended);
  return 1;
}

async function restart(bench) {
  const file = await bench.playbook(
    `action({ title: 'before', run: sh\`: >/run/reboot-required; echo before >>${LOG}\` }), reboot(), action({ title: 'after', run: sh\`echo after >>${LOG}\` })`,
  );
  const run = await bench.play(file).ended;
  check(run.code === 0, `exit ${run.code}`, run);
  check(
    (await bench.on(`cat ${LOG}; ls /run/reboot-required 2>/dev/null || :`)) === 'before\nafter',
    'wrong order',
    run,
  );
  return 1;
}

/** `usual`: how many are injected by default. */
export const faults = {
  connections: { usual: 20, inject: connections },
  controller: { usual: 5, inject: controller },
  power: { usual: 2, inject: power },
  controllers: { usual: 2, inject: controllers },
  copy: { usual: 2, inject: copy },
  'disk-full': {
    usual: 1,
    inject: disk('head -c 250000 /dev/zero >AT/full || :', /No space left on device/, 'rm AT/full'),
  },
  'read-only': {
    usual: 1,
    inject: disk('mount -o remount,ro AT', /Read-only file system/, 'mount -o remount,rw AT'),
  },
  sshd: { usual: 2, inject: sshd },
  hung: { usual: 1, inject: hung },
  frozen: { usual: 2, inject: frozen },
  clock: { usual: 10, inject: clock },
  network: { usual: 1, inject: network },
  reboot: { usual: 1, inject: restart },
};
