// The rows of the result: measurement, time, and whether the target is met.
import { median } from './measure.mjs';

/** `1.23 s`, `45 ms`. */
export function time(ms) {
  return ms < 1000
    ? `${ms < 10 ? ms.toFixed(1) : Math.round(ms)} ms`
    : `${(ms / 1000).toFixed(ms < 10_000 ? 2 : 1)} s`;
}

/** The median, with the range in brackets. */
export function times(values) {
  if (values.length === 1) return time(values[0]);
  return `${time(median(values))} (${time(Math.min(...values))} – ${time(Math.max(...values))})`;
}

/**
 * @param {{ what: string, measured: string, against: string, figure: number, bound: 'least' | 'most', target: number,
 *   unit: string, rounds?: number }} given `bound` says which side of the target is good
 * @returns a row; `figure` and `target` are in `unit`
 */
export function row({ what, measured, against, figure, bound, target, unit, rounds }) {
  const met = bound === 'least' ? figure >= target : figure <= target;
  return {
    what,
    measured,
    against,
    figure: unit === '× faster' && figure < 1 ? amount(1 / figure, '× slower') : amount(figure, unit),
    target: `${bound === 'least' ? '≥' : '≤'} ${target}${unit}`,
    met,
    rounds,
  };
}

function amount(value, unit) {
  if (Number.isInteger(value)) return `${value}${unit}`;
  return `${value < 10 ? value.toFixed(2) : value.toFixed(1)}${unit}`;
}
