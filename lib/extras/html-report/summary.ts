import type { HostRecap } from '../../model/results/events.ts';
import { EXIT } from '../../model/results/exit-code.ts';
import { recapColumns } from '../../report/recap-table.ts';
import type { RunRecord } from '../../report/record/record.ts';
import { countTroubled, countUnknown, type RecapEvent } from '../../report/state.ts';
import { duration } from '../../report/text/numbers.ts';
import { clean, oneLine } from '../../report/text/text.ts';
import { plural } from '../../util/text/plural.ts';
import { html, type Markup } from './markup.ts';

/** The result of a run in a few words, and whether it is good. */
export function resultOf({ recap, start: { check }, problems }: RunRecord): {
  readonly text: string;
  readonly isGood: boolean;
} {
  if (recap === undefined)
    return { text: 'unfinished: the run was killed, or its events are incomplete', isGood: false };
  const hosts = Object.values(recap.hosts);
  const { failed, unreachable } = countTroubled(hosts);
  const parts = [
    ...(recap.exitCode === EXIT.aborted ? ['interrupted'] : []),
    ...(failed > 0 ? [`${plural(failed, 'host')} failed`] : []),
    ...(unreachable > 0 ? [`${plural(unreachable, 'host')} unreachable`] : []),
  ];
  if (parts.length === 0 && (recap.exitCode !== EXIT.ok || problems.length > 0))
    parts.push('stopped by an error');
  const isGood = parts.length === 0;
  const [changes, unknown] = [sum(hosts, 'changed'), countUnknown(hosts)];
  const word = check ? 'would change' : 'changed';
  if (isGood && changes > 0) parts.push(`${plural(changes, 'task')} ${word}`);
  if (unknown > 0) parts.push(`${plural(unknown, 'task')} unknown`);
  return { text: parts.join(', ') || `nothing ${word}`, isGood };
}

/** The playbook, the result and the main figures. */
export function header(run: RunRecord): Markup {
  const { text, isGood } = resultOf(run);
  const figure = (label: string, value: string | undefined) =>
    value === undefined ? undefined : html`<div><dt>${label}</dt><dd>${value}</dd></div>`;
  return html`
<header>
<div class="title"><h1>${oneLine(run.start.playbook)}</h1>
${run.start.check ? html`<span class="badge">check mode: nothing was changed</span>` : undefined}
<button type="button" id="theme" hidden>Dark</button></div>
<p class="result ${isGood ? 'good' : 'bad'}">${text}</p>
<dl class="figures">
${figure('hosts', String(run.hosts))}
${figure('tasks', run.data.results.length.toLocaleString('en'))}
${figure('duration', duration(run.data.durationMs))}
${figure('started', run.start.started.replace('T', ' ').replace(/\.\d+Z$/, ' UTC'))}
${figure('exit code', run.recap && String(run.recap.exitCode))}
</dl>
</header>`;
}

/** Warnings, and the reports of roles. */
export function notes({ warnings, reports }: RunRecord): Markup {
  const items = warnings.map((text) => html`<li>${clean(text)}</li>`);
  return html`
${items.length === 0 ? undefined : html`<details class="notes"><summary>${plural(items.length, 'warning')}</summary><ul>${items}</ul></details>`}
${reports.map(({ title, text }) => html`<details class="notes"><summary>${oneLine(title)}</summary><pre tabindex="0">${clean(text)}</pre></details>`)}`;
}

/** The counts of each host, for browsers without JavaScript. */
export function recapTable(recap: RecapEvent | undefined, check: boolean): Markup {
  const columns = recapColumns(recap?.hosts ?? {}, check);
  const rows = Object.entries(recap?.hosts ?? {}).map(
    ([
      host,
      counts,
    ]) => html`<tr><th scope="row">${host}</th>${columns.map(({ key }) => html`<td>${counts[key]}</td>`)}</tr>
`,
  );
  return html`<table><caption>Tasks by host. With JavaScript, this page shows each task.</caption>
<thead><tr><th scope="col">host</th>${columns.map(({ title }) => html`<th scope="col">${title}</th>`)}</tr></thead>
<tbody>${rows}</tbody></table>`;
}

function sum(hosts: readonly HostRecap[], key: keyof HostRecap): number {
  return hosts.reduce((total, host) => total + host[key], 0);
}
