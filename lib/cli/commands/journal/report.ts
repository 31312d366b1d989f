import { Command } from 'commander';
import { loadHtmlPage } from '../../../extras/html-report/index.ts';
import { readRun } from '../../../journal/read.ts';
import { pageAt, refuseUnwritable, writeDocument } from '../../../report/documents.ts';
import { runsFolder } from '../../../request/runs-folder.ts';
import { inputError } from '../../../util/errors.ts';

/** `ts-play report`. */
export function reportCommand(): Command {
  return new Command('report')
    .argument('[run]', 'the number of a run or the path of its journal; default: the last run')
    .option('-o, --out <file>', 'where to write the page; default: stdout')
    .addHelpText(
      'after',
      `
The page has diffs if the run had -D or --report.
To write the page at the end of a run: ts-play site.ts -i inventory.yml --report run.html`,
    )
    .action(async (given: string | undefined, { out }: { readonly out?: string }) => {
      if (out === undefined && process.stdout.isTTY)
        throw inputError("a terminal can't show the page", {
          next: `ts-play report ${given ?? ''} -o run.html`.replaceAll('  ', ' '),
        });
      if (out !== undefined) refuseUnwritable(pageAt(out));
      const run = await readRun(given, await runsFolder());
      if (out === undefined) process.stdout.write((await loadHtmlPage())(run));
      else await writeDocument(pageAt(out), run);
    });
}
