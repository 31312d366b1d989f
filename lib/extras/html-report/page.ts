import { createHash } from 'node:crypto';
import type { RecordedRun } from '../../model/results/recorded-run.ts';
import { recordOf } from '../../report/record/record.ts';
import { oneLine } from '../../report/text/text.ts';
import { html, json, Markup } from './markup.ts';
import { problemsSection } from './problems.ts';
import { header, notes, recapTable, resultOf } from './summary.ts';

/** The script and the style of the page, which are built from `client/`. */
export interface PageCode {
  readonly script: string;
  readonly style: string;
}

/**
 * A run as one HTML page. It loads nothing, and its browser runs no other code than `code`: whatever a host has printed stays
 * text.
 */
export function reportPage(recorded: RecordedRun, { script, style }: PageCode): string {
  const run = recordOf(recorded);
  const policy = [
    "default-src 'none'",
    `script-src '${digest(script)}'`,
    `style-src '${digest(style)}'`,
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
    "require-trusted-types-for 'script'",
  ].join('; ');
  return `${html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="generator" content="ts-play">
<title>${oneLine(run.start.playbook)}: ${resultOf(run).text}</title>
<link rel="icon" href="data:,">
<style>${new Markup(style)}</style>
</head>
<body>
${header(run)}
<main>
${problemsSection(run.problems)}
${notes(run)}
<section id="results" aria-label="Tasks"></section>
<noscript>${recapTable(run.recap, run.start.check)}</noscript>
</main>
<script type="application/json" id="data">${json(run.data)}</script>
<script>${new Markup(script)}</script>
</body>
</html>`}\n`;
}

function digest(code: string): string {
  return `sha256-${createHash('sha256').update(code).digest('base64')}`;
}
