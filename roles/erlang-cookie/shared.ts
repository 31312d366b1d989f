import type { Secret, StepContext } from '../../lib/index.ts';
import { askBootedBroker, askBroker } from '../domain/rabbitmq/facts/snapshot.ts';
import { clustersOf } from '../domain/rabbitmq/rules/clusters.ts';
import { foundingOf } from '../domain/rabbitmq/rules/founding.ts';
import { WEAK_COOKIE, WEAK_COOKIE_NOTE } from '../domain/rabbitmq/rules/weak-cookie.ts';
import type { Vars } from '../domain/settings/rabbitmq/cookie.ts';
import { isGenerated, newCookie } from './choose.ts';
import { chosenCookie } from './live-change.ts';

/** The cookie for all hosts: the configured one, that of the cluster, or a new one instead of a weak one. */
export async function sharedCookie(
  context: StepContext<Vars>,
): Promise<{ readonly cookie: Secret; readonly isNew: boolean }> {
  const { hosts, playHosts, warn } = context;
  const given = hosts.find(({ vars }) => vars.erlang_cookie)?.vars.erlang_cookie;
  const { erlang_cookie_seed: seed, erlang_cookie_weak: weak } = hosts[0]?.vars ?? {};
  const cookie = given ?? (await chosenCookie(context, seed));
  if (weak === 'keep' || !WEAK_COOKIE.test(cookie.reveal())) return { cookie, isNew: isGenerated(cookie) };
  // Each batch or limited run would make another cookie.
  const isFree = given === undefined && context.hosts.length === playHosts.length;
  if (isFree && (weak === 'replace' || (seed === undefined && (await areEmpty(context)))))
    return { cookie: newCookie(), isNew: true };
  warn(WEAK_COOKIE_NOTE);
  return { cookie, isNew: false };
}

async function areEmpty({ playHosts, query }: StepContext<Vars>): Promise<boolean> {
  const founding = foundingOf(playHosts);
  const nodes = await query(playHosts, askBroker);
  const used = clustersOf(nodes, founding).filter(({ holds }) => holds !== 'nothing');
  if (used.some(({ holds }) => holds !== 'unknown')) return false;
  // On a slow new host, the broker is still booting and cannot count its data yet.
  const booting = playHosts.filter(({ name }) => used.some(({ hosts }) => hosts.includes(name)));
  const booted = await query(booting, askBootedBroker);
  return clustersOf(new Map([...nodes, ...booted]), founding).every(({ holds }) => holds === 'nothing');
}
