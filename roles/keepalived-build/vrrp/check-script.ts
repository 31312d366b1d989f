import type { Finding, Spot } from '../../../lib/index.ts';
import type { Watch } from '../../domain/keepalived/model.ts';

type Problem = Pick<Finding, 'severity' | 'rule' | 'what' | 'why' | 'next'>;

/** `${ps …}`, where `$(ps …)` was meant. */
const BROKEN = /\$\{([A-Za-z_]\w*)\s[^}]*\}/;
const STOPS =
  /\b(systemctl\s+stop\s+keepalived|service\s+keepalived\s+stop)\b|\b(pkill|killall)\b.*\bkeepalived\b/;

/** Whether a script fails with a bad substitution, and so never does its work. */
export function isBroken(text: string): boolean {
  return commands(text).some((row) => BROKEN.test(row));
}

/** Whether a script stops Keepalived. */
export function stopsKeepalived(text: string): boolean {
  return commands(text).some((row) => STOPS.test(row));
}

/** Checks the text of a check script without running it. `spot` returns the place of a line, counted from 1. */
export function lintCheckScript(
  text: string,
  watch: Watch,
  spot: (line: number) => Spot,
): readonly Finding[] {
  const rows = commands(text);
  const found = rows.flatMap((row, index) =>
    problemsIn(row).map((problem): Finding => ({ ...spot(index + 1), ...problem })),
  );
  const once = found.filter(({ rule }, index) => found.findIndex((each) => each.rule === rule) === index);
  return [...once, ...sleepsTooLong(rows, watch).map((problem): Finding => ({ ...spot(1), ...problem }))];
}

/** The lines without comments. */
function commands(text: string): readonly string[] {
  return text.split('\n').map((row) => row.replace(/(^|\s)#.*/, '$1'));
}

function problemsIn(row: string): readonly Problem[] {
  const all: Problem[] = [];
  const broken = BROKEN.exec(row);
  if (broken) {
    all.push({
      severity: 'error',
      rule: 'check-script-broken',
      what: `\${${broken[1]} …} is a bad substitution: the check never checks anything`,
      why: 'the shell skips the command that contains it, so that the result does not depend on HAProxy',
      next: `use $( ) to run a command: $(${broken[1]} …); or better, check that HAProxy answers`,
    });
  }
  if (STOPS.test(row)) {
    all.push({
      severity: 'warning',
      rule: 'check-script-stops-keepalived',
      what: 'the check stops Keepalived itself',
      why: 'nothing starts it again when HAProxy recovers: when each proxy has failed once, no host can hold the address',
      next: 'use exit 1 and a check without weight: then the host is in FAULT exactly while HAProxy is dead',
    });
  }
  if (/(^|[;&|]|\bthen\b)\s*(\S*\/)?haproxy\s+.*-f\b|\bsystemctl\s+(re)?start\s+haproxy\b/.test(row)) {
    all.push({
      severity: 'hint',
      rule: 'check-script-starts-proxy',
      what: 'the check starts HAProxy',
      why: 'systemd does not know an HAProxy that the check started, and the check hides that HAProxy failed',
      next: 'set Restart=on-failure in its unit, and let the check only test HAProxy',
    });
  }
  return all;
}

/** Keepalived kills a check that exceeds its timeout, and counts it as failed. */
function sleepsTooLong(rows: readonly string[], { timeout, name }: Watch): readonly Problem[] {
  const seconds = rows
    .flatMap((row) => [...row.matchAll(/(?:^|[;&|]|\bthen\b)\s*sleep\s+([\d.]+)/g)])
    .reduce((sum, [, amount]) => sum + Number(amount), 0);
  if (seconds < timeout) return [];
  return [
    {
      severity: 'error',
      rule: 'check-script-too-slow',
      what: `the check sleeps ${seconds} s and is killed after ${timeout} s`,
      why: `the timeout of ${name} is its \`timeout\`, or its \`interval\` if that is not set; a killed check counts as failed`,
      next: 'remove the sleep from the check',
    },
  ];
}
