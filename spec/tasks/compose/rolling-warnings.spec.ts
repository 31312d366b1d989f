import assert from 'node:assert/strict';
import { compose, definePlaybook } from '../../../lib/index.ts';
import { changedRoutes, type Labels, lacksRetry } from '../../../lib/tasks/compose/rolling/traefik.ts';
import { saidIn } from '../../features/undo/world.ts';
import { app, eachShop } from './shop.ts';

const labels = (settings: Labels) =>
  Object.fromEntries(Object.entries(settings).map(([key, value]) => [`traefik.http.${key}`, value]));
const ROUTER = labels({ 'routers.shop.rule': 'a' });
const using = (list: string) => ({ ...ROUTER, ...labels({ 'routers.shop.middlewares': list }) });

describe("Traefik's labels @quick", () => {
  it('have a retry if each router uses such a middleware of any service', () => {
    const proxy = labels({
      'middlewares.Again.Retry.Attempts': '3',
      'middlewares.once.retry.attempts': '1',
      'middlewares.status.retry.attempts': '3',
      'middlewares.status.retry.disableRetryOnNetworkError': 'True',
      'middlewares.both.retry.attempts': '3',
      'middlewares.both.retry.disableRetryOnNetworkError': 'false',
      'middlewares.all.chain.middlewares': 'all,again',
    });
    for (const [own, expected] of [
      [{}, false],
      [{ 'traefik.enable': 'true' }, true],
      [{ ...ROUTER, 'traefik.enable': 'false' }, false],
      [ROUTER, true],
      [using('gzip, again@docker'), false],
      [using('all'), false],
      [using('once'), true],
      [using('status'), true],
      [using('both'), false],
      [using('again@file'), true],
      [{ ...using('again'), ...labels({ 'routers.other.rule': 'b' }) }, true],
    ] as const)
      assert.equal(lacksRetry(own, [own, proxy]), expected, JSON.stringify(own));
  });

  it('conflict only where both versions define an object, and differently', () => {
    const port = (name: string, value: string) =>
      labels({ [`services.${name}.loadbalancer.server.port`]: value });
    const before = { ...ROUTER, ...port('shop', '80') };
    const container = {
      Id: 'c',
      Name: '/c',
      Config: { Labels: before },
      Mounts: [],
      NetworkSettings: { Networks: {} },
    };
    for (const [after, expected] of [
      [before, []],
      [{ ...before, ...port('shop', '81') }, []],
      [{ ...labels({ 'routers.shop2.rule': 'b' }), ...port('shop', '80') }, []],
      [{ ...before, ...using('again') }, ['http.routers.shop']],
      [{ ...ROUTER, ...port('shop2', '80') }, ['http.routers.shop']],
      [
        { ...before, ...labels({ 'services.shop.loadbalancer.passhostheader': 'false' }) },
        ['http.services.shop'],
      ],
    ] as const)
      assert.deepEqual(changedRoutes([container], 'app', after), expected, JSON.stringify(after));
  });
});

describe('what a rolling release says @full', function () {
  this.timeout('3m');
  const { deploy, docker, world, connect, tasks } = eachShop();

  it('warns about Traefik in check mode and in a run, unless the play allows it @ci', async () => {
    const changed = { app: app('2', { labels: labels({ 'routers.shop.rule': 'b' }) }) };
    await deploy({ app: app('1', { labels: ROUTER }) });
    const allow = ['traefik-no-retry', 'traefik-changed-route'] as const;
    const playbook = definePlaybook({ plays: [{ name: 'p', hosts: 'all', allow, tasks: tasks(changed) }] });
    assert.equal((await world().run(playbook, { connect, check: true })).said, '');
    for (const check of [true, false]) {
      const { events, exitCode } = await deploy(changed, {}, { check });
      assert.deepEqual(
        [exitCode, events.flatMap((each) => (each.type === 'warning' ? each.code : []))],
        [0, allow],
      );
    }
    assert.equal((await deploy(changed, { preStop: { app: ':' } })).said, '');
  });

  it('rejects a pre_start hook before any change, but not in the first deployment @ci', async () => {
    const hook = { pre_start: [{ command: ['migrate'] }] };
    assert.equal((await deploy({ app: app('1', hook) })).exitCode, 0);
    for (const check of [false, true]) {
      const { said, changes } = await deploy({ app: app('2', hook) }, {}, { check });
      assert.deepEqual([/skips its pre_start hook/.test(said), changes], [true, []]);
    }
  });

  it('rejects preStop for a service that is not rolling @ci', () => {
    assert.throws(
      () => compose({ path: '/a', preStop: { app: ':' } }),
      /preStop for app, which is not in rolling/,
    );
  });

  it('names the containers with traffic after Ctrl-C', async () => {
    await deploy({ app: app('1') });
    docker().hookResult = '"Running":true,';
    const interrupt = new AbortController();
    const events: Parameters<typeof saidIn>[0][number][] = [];
    const onEvent = (event: (typeof events)[number]) => {
      events.push(event);
      if (event.type === 'output' && event.line.includes('pre_stop')) interrupt.abort();
    };
    await deploy({ app: app('2') }, { preStop: { app: ':' } }, { signal: interrupt.signal, onEvent });
    assert.match(
      saidIn(events),
      /^here: the release of shop is unfinished.* traffic goes to shop-app-2, and the old/m,
    );
  });
});
