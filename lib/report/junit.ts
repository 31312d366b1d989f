import type { RecordedRun } from '../model/results/recorded-run.ts';
import { counted } from '../util/counted.ts';
import { endOf, type Item, itemsOf } from './record/item.ts';
import { recordOf } from './record/record.ts';

/** Statuses of tasks that JUnit does not call passed. */
const ENDS: Readonly<Partial<Record<Item['status'], string>>> = {
  failed: 'failure',
  unreachable: 'error',
  interrupted: 'error',
  skipped: 'skipped',
  unknown: 'skipped',
};

const ENTITIES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

/**
 * Renders a run as a JUnit report, with a test suite for each play, and a test case for each task on each host. What
 * stopped the run without belonging to a task, such as a gate, is a test case, too.
 */
export function junitReport(run: RecordedRun): string {
  const { start, data, problems } = recordOf(run);
  const suites = new Map<string, Case[]>();
  const add = (suite: string, added: Case) => suites.getOrInsertComputed(suite, () => []).push(added);
  for (const item of itemsOf(data)) add(item.play || 'connections', caseOf(item));
  for (const { place, error, result } of problems) {
    if (result !== undefined) continue;
    const text = [error.why, error.next && `next: ${error.next}`].filter(Boolean).join('\n');
    add('run', { group: 'run', name: place, seconds: 0, end: 'error', message: error.what, text });
  }
  const all = [...suites.values()].flat();
  const written = [...suites].map(
    ([name, cases]) =>
      `  <testsuite name="${escaped(name)}" timestamp="${start.started.replace(/\.\d+Z$/, '')}" ${counts(cases)}>\n${withUniqueNames(cases).map(caseText).join('')}  </testsuite>\n`,
  );
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="${escaped(start.playbook)}" ${counts(all)}>\n${written.join('')}</testsuites>\n`;
}

interface Case {
  readonly group: string;
  readonly name: string;
  readonly seconds: number;
  /** The element for the end; missing if the task passed. */
  readonly end?: string | undefined;
  readonly message: string;
  readonly text: string;
}

function caseOf(item: Item): Case {
  const { where, why, next } = item.detail.error ?? {};
  const parts = [where && `at: ${where}`, why, next && `next: ${next}`, item.detail.output];
  return {
    group: item.role,
    name: `${item.host}: ${item.title}`,
    seconds: item.duration / 1000,
    end: ENDS[item.status],
    message: endOf(item),
    text: parts.filter(Boolean).join('\n'),
  };
}

/** CI servers drop all but one test case of a name. */
function withUniqueNames(cases: readonly Case[]): readonly Case[] {
  const seen = new Map<string, number>();
  return cases.map((each) => {
    const count = counted(seen, `${each.group}\n${each.name}`);
    return count === 1 ? each : { ...each, name: `${each.name} (${count})` };
  });
}

function caseText({ group, name, seconds, end, message, text }: Case): string {
  const head = `    <testcase classname="${escaped(group)}" name="${escaped(name)}" time="${seconds}"`;
  if (end !== undefined)
    return `${head}><${end} message="${escaped(message)}">${escaped(text)}</${end}></testcase>\n`;
  return text === '' ? `${head}/>\n` : `${head}><system-out>${escaped(text)}</system-out></testcase>\n`;
}

function counts(cases: readonly Case[]): string {
  const count = (end: string) => cases.filter((each) => each.end === end).length;
  const seconds = cases.reduce((sum, each) => sum + each.seconds, 0);
  return `tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}" skipped="${count('skipped')}" time="${seconds.toFixed(3)}"`;
}

/** A text without the characters that XML does not allow. */
function escaped(text: string): string {
  return text
    .replaceAll(/[^\t\n\r\u{20}-\u{D7FF}\u{E000}-\u{FFFD}\u{10000}-\u{10FFFF}]/gu, '')
    .replaceAll(/[&<>"]/g, (character) => ENTITIES[character] ?? '');
}
