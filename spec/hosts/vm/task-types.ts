import assert from 'node:assert/strict';
import { action, type Connection, file, link, sh } from '../../../lib/index.ts';
import { resetSettings } from '../tasks/everyday/settings.ts';
import { ROOT } from '../tasks/world.ts';
import { HOST } from './image.ts';
import { assertLabels, LABEL_BY_DEPTH } from './labels.ts';
import { logIn, type Machine, output } from './machine.ts';
import { PATH_CASES } from './paths.ts';

export function describeTaskTypes(machine: () => Machine): void {
  describe('task types', () => {
    const undo = process.env.TS_PLAY_UNDO;
    let connection: Connection;
    before(async () => {
      // The contract has no option for records.
      process.env.TS_PLAY_UNDO = 'true';
      connection = await logIn(machine());
      await output(connection, LABEL_BY_DEPTH);
    });
    after(async () => {
      process.env.TS_PLAY_UNDO = undo ?? '';
      await output(connection, sh`${resetSettings}; hostname ${HOST}; rm -f /etc/apt/*/zz*`);
      await connection.close();
    });

    it('fail if a new path keeps the label of its parent', () =>
      assert.rejects(
        assertLabels(connection, {
          title: '',
          tasks: action({ title: 'mkdir', run: sh`mkdir ${ROOT}/a` }),
          changes: ['content *'],
        }),
        /Would relabel \/srv\/c\/a /,
      ));

    for (const each of Object.values(PATH_CASES).flat()) it(each.title, () => assertLabels(connection, each));

    it('undo gives the label of the policy if its records were relabelled', () =>
      assertLabels(
        connection,
        {
          title: '',
          given: sh`echo old >${ROOT}/f; ln -s f ${ROOT}/l`,
          tasks: [file({ path: `${ROOT}/f`, content: 'new' }), link({ path: `${ROOT}/l`, to: '/opt' })],
          changes: [`content ${ROOT}/*`],
        },
        sh`restorecon -R /var/lib/ts-play`,
      ));

    it('file and undo keep a label that is not that of the policy', async () => {
      const path = `${ROOT}/f`;
      const label = sh`stat -c %C ${path} | cut -d: -f3`;
      await assertLabels(connection, {
        title: '',
        // The policy lets users choose this one.
        given: sh`echo old >${path}; chcon -t public_content_t ${path}`,
        tasks: file({ path, content: 'new' }),
        shows: [label, 'public_content_t'],
        changes: [`content ${path}`],
      });
      assert.equal(await output(connection, sh`cat ${path}; ${label}`), 'old\npublic_content_t');
    });
  });
}
