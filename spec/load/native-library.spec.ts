import assert from 'node:assert/strict';
import { Workplace } from '../cli/command.ts';

describe('JavaScript files under the command line @ci', () => {
  it('get the same copy of the library as TypeScript files', async () => {
    const place = new Workplace({ typeCheck: false });
    try {
      place.write({
        hosts: 'a ansible_connection=local\n',
        'module.mjs': "export { file } from 'ts-play';\nexport { postgresRole } from 'ts-play/postgres';",
        'common.cjs': "exports.file = require('ts-play').file;",
        'site.ts': `import { debug, file } from 'ts-play';
import { postgresRole } from 'ts-play/postgres';
import * as common from './common.cjs';
import * as module from './module.mjs';
const same = [module.file === file, common.file === file, module.postgresRole === postgresRole];
export default { plays: [{ name: 'p', hosts: 'all', tasks: [debug(\`same: \${same}\`)] }] };`,
      });
      const { stdout, stderr } = await place.run('site.ts', '-i', 'hosts');
      assert.match(stdout + stderr, /same: true,true,true/);
    } finally {
      place.dispose();
    }
  });
});
