import type { Problem } from '../../report/record/record.ts';
import { plural } from '../../util/text/plural.ts';
import { html, type Markup } from './markup.ts';

/** Lines of output below the first problem; the details of its task have all. */
const OUTPUT_LINES = 30;
/** Hosts that are named before the rest is only counted. */
const NAMED_HOSTS = 20;

/** The first problem in full with the end of its output, and the others by their error. */
export function problemsSection(problems: readonly Problem[]): Markup | undefined {
  const [first] = problems;
  if (first === undefined) return undefined;
  const [same = [], ...others] = Map.groupBy(
    problems,
    ({ place, error }) => `${place}\n${error.what}`,
  ).values();
  const more = same.slice(1);
  return html`
<section class="problem" aria-labelledby="first-problem">
<h2 id="first-problem">First failure: ${first.host === undefined ? undefined : html`${first.host} &mdash; `}${first.place}</h2>
<p class="what">${first.error.what}</p>
${errorParts(first)}
${endOfOutput(first)}
${first.result === undefined ? undefined : html`<p class="more">${link(first, 'Show it in the list')}</p>`}
${more.length === 0 ? undefined : html`<p>The same error on ${hostList(more)}</p>`}
${others.length === 0 ? undefined : otherProblems(others)}
</section>`;
}

function errorParts({ error: { where, why, next } }: Problem): Markup {
  const part = (label: string, text: string | undefined) =>
    text ? html`<dt>${label}</dt><dd><pre>${text}</pre></dd>` : undefined;
  return html`<dl class="error">${part('at', where)}${part('why', why)}${part('next', next)}</dl>`;
}

function endOfOutput({ output, error }: Problem): Markup | undefined {
  // The reason of a failed script often is its output.
  if (!output || error.why?.includes(output)) return undefined;
  const lines = output.split('\n');
  const left = lines.length - OUTPUT_LINES;
  const title = left > 0 ? `The last ${OUTPUT_LINES} of ${lines.length} lines of output` : 'Output';
  return html`<h3>${title}</h3><pre class="output" tabindex="0">${lines.slice(-OUTPUT_LINES).join('\n')}</pre>`;
}

function otherProblems(groups: readonly (readonly Problem[])[]): Markup {
  const items = groups.map((problems) => {
    const [{ place, error } = { place: '', error: { what: '' } }] = problems;
    const hosts = problems.some(({ host }) => host !== undefined)
      ? html` &mdash; ${hostList(problems)}`
      : undefined;
    return html`<li>${place}: <span class="what">${error.what}</span>${hosts}</li>`;
  });
  return html`<details><summary>${plural(groups.length, 'other error')}</summary><ul>${items}</ul></details>`;
}

function hostList(problems: readonly Problem[]): Markup {
  const links = problems
    .slice(0, NAMED_HOSTS)
    .map((problem, index) => html`${index === 0 ? '' : ', '}${link(problem, problem.host ?? 'the run')}`);
  const left = problems.length - links.length;
  return html`${links}${left > 0 ? ` and ${plural(left, 'more host')}` : ''}`;
}

function link({ result }: Problem, text: string): Markup {
  return result === undefined ? html`${text}` : html`<a href="#task=${result}">${text}</a>`;
}
