// The fixtures are from record-state.mjs.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { releasesSince } from './releases.ts';
import { Site, succeeded } from './site.ts';

for (const release of releasesSince('d823ab28'))
  describe(`a pruned block with firewall rules of the release ${release} ${release === 'd823ab28' ? '@ci' : '@full'}`, function () {
    this.timeout(300_000);
    const site = new Site();
    const shell = (script: string) => succeeded(site.shell(`. ./team.sh; ${script}`));
    const list = (ports: string) => shell(`export PORTS=${ports}; ts_play ports.mjs -i hosts.yml`);
    const rules = () => site.read('host/ufw/user.rules').match(/(?<=tcp )\d+/g);
    const files = () => readdirSync(site.path('host')).filter((name) => name.startsWith('port-'));

    beforeEach(() => site.restore(release, 'ports'));
    after(() => site.dispose());

    it('keeps its rules with the same list, and deletes the rule that has left', () => {
      assert.match(list('8080,9090'), /nothing changed/);
      list('9090');
      assert.deepEqual([rules(), files()], [['9090'], ['port-9090']]);
    });

    it('no longer owns the resources whose creation is undone', () => {
      shell('ts_play undo --yes');
      assert.deepEqual([rules(), files()], [['8080'], ['port-8080']]);
      site.write({ 'host/port-9090': 'open\n' });
      list('8080');
      assert.deepEqual(files(), ['port-8080', 'port-9090']);
    });
  });
