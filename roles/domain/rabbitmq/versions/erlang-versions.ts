import { compareVersions, plainVersion } from '../../versions.ts';

/**
 * The Erlang versions that each RabbitMQ supports: from this release of RabbitMQ on, the oldest and the newest Erlang. `25.2`
 * includes 25.2.3. From rabbitmq.com/docs/which-erlang. Newest first.
 */
const SUPPORTED: readonly (readonly [rabbit: string, oldest: string, newest: string])[] = [
  ['4.4.0', '27.0', '29'],
  ['4.3.7', '27.0', '29'],
  ['4.3.6', '27.0', '28'],
  ['4.3.3', '27.0', '27'],
  ['4.3.0', '26.2', '27'],
  ['4.2.9', '27.0', '27'],
  ['4.0.4', '26.2', '27'],
  ['4.0.0', '26.2', '26.2'],
  ['3.13.0', '26.0', '26.2'],
  ['3.12.10', '25.0', '26.2'],
  ['3.12.5', '25.0', '26.1'],
  ['3.12.0', '25.0', '26.0'],
  ['3.11.0', '25.0', '25.3'],
  ['3.10.19', '24.3.4.8', '25.3'],
  ['3.10.14', '24.3', '25.2'],
  ['3.10.8', '24.2', '25.2'],
  ['3.10.5', '23.2', '25.2'],
  ['3.10.0', '23.2', '24.3'],
  ['3.9.28', '24.3.4.2', '25.2'],
  ['3.9.22', '24.2', '24.3'],
  ['3.9.15', '23.3', '24.3'],
  ['3.9.0', '23.2', '24.2'],
  ['3.8.29', '23.2', '24.3'],
  ['3.8.16', '23.2', '24.2'],
  ['3.8.9', '22.3', '23'],
  ['3.8.4', '21.3', '23'],
  ['3.8.0', '21.3', '22'],
];

/** All maintained releases of RabbitMQ run with it. A rolling upgrade to Erlang 28 can fail on Khepri. */
const USUAL = '27';

/** The series of Erlang for a new broker, as in `27` or `26.2`. @param rabbit undefined: the newest */
export function erlangSeries(rabbit: string | undefined): string {
  const [, , newest = USUAL] = SUPPORTED.find(([from]) => rabbit && compareVersions(rabbit, from) >= 0) ?? [];
  return compareVersions(newest, USUAL) < 0 ? newest : USUAL;
}

/** Why a RabbitMQ does not run with an Erlang; undefined if it does, or if that is unknown. */
export function erlangProblem(rabbit: string, erlang: string): string | undefined {
  const found = SUPPORTED.find(([from]) => compareVersions(rabbit, from) >= 0);
  if (found === undefined) return undefined;
  const [, oldest, newest] = found;
  const parts = newest.split('.').length;
  const series = plainVersion(erlang).split('.').slice(0, parts).join('.');
  if (compareVersions(erlang, oldest) >= 0 && compareVersions(series, newest) <= 0) return undefined;
  return `RabbitMQ ${plainVersion(rabbit)} needs Erlang ${oldest} to ${newest}.x, not ${plainVersion(erlang)}`;
}

/** The oldest Erlang that a RabbitMQ supports; `0` if that is unknown. */
export function oldestErlang(rabbit: string): string {
  return SUPPORTED.find(([from]) => compareVersions(rabbit, from) >= 0)?.[1] ?? '0';
}
