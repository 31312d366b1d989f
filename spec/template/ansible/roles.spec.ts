import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { Workplace } from '../../cli/command.ts';
import { missingAnsible, PYTHON } from '../../oracle/ansible.ts';
import { leftOut } from '../../support/left-out.ts';
import { FILES, TEMPLATES } from './cases.ts';
import { compare } from './compare.ts';

const roles = process.env['TS_PLAY_ROLES'];

function compared(folder: string): ReturnType<typeof compare> {
  const args = [join(packageRoot, 'spec/template/ansible/render.py'), folder];
  const env = { ...process.env, LC_ALL: 'C.UTF-8' };
  return compare(execFileSync(PYTHON, args, { env, stdio: 'pipe', encoding: 'utf8', maxBuffer: 2 ** 29 }));
}

describe('template files, compared with Ansible @ci', function () {
  this.timeout('30m');
  before(function () {
    const reason = missingAnsible();
    if (reason === undefined) return;
    console.log(`SKIPPED: no comparison with Ansible: ${reason}`);
    this.skip();
  });

  it('give the same bytes for each statement, option and method', async () => {
    const role = new Workplace();
    try {
      for (const folder of ['templates', 'defaults']) mkdirSync(role.path(folder));
      role.write({
        ...FILES,
        ...Object.fromEntries(TEMPLATES.map((text, i) => [`templates/${i}.j2`, text])),
      });
      const { same, ...others } = await compared(role.folder);
      assert.equal(same.length, TEMPLATES.length, Object.values(others).flat().join('\n'));
    } finally {
      role.dispose();
    }
  });

  if (roles === undefined) leftOut('the templates of real roles', 'set TS_PLAY_ROLES to their folder');
  else {
    it(`give the same bytes or an error for the roles in ${roles}`, async () => {
      const results = await compared(roles);
      for (const line of results.refused) console.log(`refused: ${line}`);
      for (const [result, { length }] of Object.entries(results)) console.log(`${result}: ${length}`);
      assert.deepEqual(results.different, []);
      assert.ok(results.same.length > 0, 'Ansible has rendered no file ROLE/templates/**/*.j2');
    });
  }
});
