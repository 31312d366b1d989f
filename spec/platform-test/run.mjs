// @ts-check
// `npm run test:platform`: builds the clone, and starts main.ts.
import { prepareClone } from '../../lib/launch/setup.mjs';
import '../support/setup-process.ts';

await prepareClone({ specs: true });
process.setSourceMapsEnabled(true);
// The exit listeners remove the temporary directories.
process.once('SIGINT', () => process.exit(130));
// npm starts a script in the root of the clone, but the user's paths are relative to the user's directory.
if (process.env['npm_lifecycle_event'] === 'test:platform') process.chdir(process.env['INIT_CWD'] ?? '.');
// As in spec/runner/hooks.mjs. The tests of undo switch the records on again.
process.env['TS_PLAY_JOURNAL'] = 'false';
process.env['TS_PLAY_UNDO'] = 'false';

await import('./main.ts');
