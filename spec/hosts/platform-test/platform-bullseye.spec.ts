import assert from 'node:assert/strict';
import { HOST, onLab } from './on-lab.ts';

describe('npm run test:platform on Debian 11 @full', function () {
  this.timeout('20m');
  const testPlatform = onLab('bullseye', [HOST]);

  it('passes on one host without a virtual IP, and names what does not apply', async () => {
    const row = await testPlatform({ ansible_user: 'root' });
    assert.match(row, /^\| Debian GNU\/Linux 11, \w+ \| passed with /);
    assert.deepEqual(row.match(/\d+ not applicable without [^,]*?(?=\.? \||,|\. )/g), [
      '1 not applicable without systemd 252',
      '3 not applicable without git 2.34',
      '1 not applicable without an externally managed Python',
      '1 not applicable without pip 22.2',
      '1 not applicable without `--vip` for HAProxy and Keepalived',
    ]);
  });
});
