import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { packageRoot } from '../../lib/util/package.ts';
import { Workplace } from '../cli/command.ts';

describe('a program that has bundled ts-play @ci', () => {
  it('runs its own playbook, and says what to keep external for one in a file, and in the format esm', async () => {
    const place = new Workplace();
    try {
      mkdirSync(place.path('node_modules'));
      symlinkSync(packageRoot, place.path('node_modules/ts-play'));
      const manifest = JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8'));
      const dependencies = Object.keys(manifest.dependencies).filter((name) => !name.startsWith('@'));
      for (const name of dependencies)
        symlinkSync(join(packageRoot, 'node_modules', name), place.path(`node_modules/${name}`));
      place.write({
        'site.ts': 'export default { plays: [] };',
        'main.mjs': `import { action, sh } from 'ts-play';
import { runRequest } from 'ts-play/project';
const inventory = { all: { hosts: { here: { ansible_connection: 'local' } } } };
const playbook = { plays: [{ name: 'p', hosts: 'all', tasks: [action({ title: 'a', run: sh\`echo ran\` })] }] };
runRequest({ playbook: 'p' }, { playbook, inventory })
  .then(({ tasks }) => console.log(tasks[0].stdout))
  .then(() => runRequest({ playbook: 'site.ts' }, { inventory }))
  .catch(({ message }) => console.log(message));`,
      });
      const { cwd, env } = place.commandLine().options;
      const options = { cwd, env: { ...env, NODE_PATH: join(packageRoot, 'node_modules') } };
      const bundled = async (format: 'cjs' | 'esm', external = ['ssh2']) => {
        const outfile = place.path(`service.${format === 'cjs' ? 'cjs' : 'mjs'}`);
        const entryPoints = [place.path('main.mjs')];
        await build({
          external,
          entryPoints,
          outfile,
          format,
          bundle: true,
          platform: 'node',
          logLevel: 'error',
        });
        return promisify(execFile)(process.execPath, [outfile], options);
      };
      await assert.rejects(bundled('esm'), {
        stderr: /^the dependencies of ts-play can't be part of a bundle.*--external:ts-play/m,
      });
      for (const { stdout } of [await bundled('cjs'), await bundled('esm', dependencies)])
        assert.match(stdout, /^ran\nts-play is part of a bundle.*--external:ts-play/);
    } finally {
      place.dispose();
    }
  });
});
