import assert from 'node:assert/strict';
import { pathProblem } from '../../../../roles/domain/rabbitmq/versions/upgrade-path.ts';
import { compareVersions, plainVersion } from '../../../../roles/domain/versions.ts';
import type { Flags } from '../../../../roles/operations/rabbit-upgrade/flags.ts';
import { unready } from '../../../../roles/operations/rabbit-upgrade/gate.ts';
import { chosen } from '../../../../roles/operations/rabbit-upgrade/offer.ts';

describe('the upgrade path', () => {
  const open = [
    ['3.10.8', '3.10.25'],
    ['3.8.35', '3.9.29'],
    ['3.10.8', '3.11.28'],
    ['3.11.18', '3.12.14'],
    ['3.12.0', '3.13.7'],
    ['3.13.7', '4.0.9'],
    ['3.13.7', '4.2.1'],
    ['4.0.5', '4.1.8'],
    ['4.1.8', '4.2.5'],
    ['4.2.5', '4.3.0'],
    ['1:3.10.8-1.1+deb12u1', '3.11.0-1'],
  ] as const;
  for (const [from, to] of open) {
    it(`leads from ${from} to ${to}`, () => assert.equal(pathProblem(from, to), undefined));
  }

  const closed = [
    ['3.10.8', '3.12.14', /upgrade to 3\.11\.18 first/],
    ['3.11.5', '3.12.14', /upgrade to 3\.11\.18 first/],
    ['3.10.8', '3.13.7', /upgrade to 3\.11\.18, then 3\.12 first/],
    ['3.10.8', '4.0.5', /upgrade to 3\.11\.18, then 3\.12, then 3\.13 first/],
    ['3.12.14', '4.2.0', /upgrade to 3\.13 first/],
    ['3.13.7', '4.3.0', /upgrade to 4\.2 first/],
    ['4.0.5', '3.13.7', /a downgrade is not possible/],
    ['4.2.0', '9.1.0', /is unknown/],
    ['3.6.16', '3.8.0', /upgrade to|no known upgrade path/],
  ] as const;
  for (const [from, to, why] of closed) {
    it(`does not lead directly from ${from} to ${to}`, () =>
      assert.match(pathProblem(from, to) ?? 'open', why));
  }

  it('compares versions by number', () => {
    assert.ok(compareVersions('3.9.1', '3.10.0') < 0);
    assert.ok(compareVersions('3.11.18', '3.11.5') > 0);
    assert.equal(compareVersions('4.0', '4.0.0'), 0);
    assert.equal(plainVersion('3.12.14-1~bpo12+1'), '3.12.14');
  });
});

describe('the package version to install', () => {
  const offer = { installed: '3.10.8-1.1', available: ['3.10.25-1', '3.10.8-1.1', '3.1.0-1'] };

  it('is the newest, or the newest package of a version', () => {
    assert.equal(chosen(offer, undefined), '3.10.25-1');
    assert.equal(chosen(offer, '3.10.25'), '3.10.25-1');
    assert.equal(chosen(offer, '3.10.25-1'), '3.10.25-1');
  });

  it('is the installed one if it is the wanted version', () => {
    assert.equal(chosen(offer, '3.10.8'), '3.10.8-1.1');
    assert.equal(chosen({ installed: '3.10.8-1.1', available: [] }, undefined), '3.10.8-1.1');
  });

  it('is undefined if the version is not available', () => {
    assert.equal(chosen(offer, '3.10'), undefined);
    assert.equal(chosen(offer, '3.12.1'), undefined);
  });
});

describe('the conditions for an upgrade', () => {
  const ready: Flags = { disabled: [], versions: ['3.13.7'], khepri: false, mirrored: [], mirroring: [] };

  it('hold for a cluster that is ready', () => assert.deepEqual(unready(ready, '4.0.5'), []));

  it('require all feature flags', () => {
    assert.match(
      unready({ ...ready, disabled: ['stream_queue'] }, '4.0.5').join(),
      /enable_feature_flag stream_queue/,
    );
    assert.deepEqual(unready({ ...ready, disabled: ['new'], versions: ['3.13.7', '4.0.5'] }, '4.0.5'), []);
  });

  it('exclude mirrored queues and Khepri on the way from 3.13 to 4.x', () => {
    const old = { ...ready, mirrored: ['orders'], khepri: true };
    assert.equal(unready(old, '4.0.5').length, 2);
    assert.deepEqual(unready(old, '3.13.8'), []);
    assert.deepEqual(unready({ ...old, versions: ['4.0.5'] }, '4.1.0'), []);
  });

  it('exclude policies with ha-mode on the way to 4.x, which would not start', () => {
    const mirroring = [
      { kind: 'policy', vhost: '/', name: 'ha-all' },
      { kind: 'operator_policy', vhost: 'a b', name: 'two' },
    ] as const;
    assert.match(
      unready({ ...ready, mirroring }, '4.1.3').join(),
      /does not start.*rabbitmqctl clear_policy -p \/ ha-all && rabbitmqctl clear_operator_policy -p 'a b' two$/,
    );
    assert.deepEqual(unready({ ...ready, mirroring }, '3.13.8'), []);
  });

  it('require Khepri on the way to 4.3', () => {
    const mnesia = { ...ready, versions: ['4.2.5'] };
    assert.match(unready(mnesia, '4.3.0').join(), /4\.3\.0.*Khepri.*enable_feature_flag khepri_db/);
    assert.deepEqual(unready({ ...mnesia, khepri: true }, '4.3.0'), []);
    assert.deepEqual(unready(mnesia, '4.2.6'), []);
  });
});

describe('the upgrade path with the versions of a repository', () => {
  it('advises only versions that the repository offers', () => {
    assert.match(
      String(pathProblem('3.12.1', '4.0.5', ['4.0.5-1', '3.13.7-1'])),
      /upgrade to 3\.13\.7 first/,
    );
    const problem = String(pathProblem('3.10.8', '4.0.5', ['4.0.5-6', '3.13.7-1']));
    assert.match(problem, /lack the releases in between: .*blue-green\.ts/);
    assert.doesNotMatch(problem, /3\.1[123]/);
  });
});
