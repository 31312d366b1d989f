/** Numbers as people read them. The page of a report uses this in the browser, so it needs nothing of Node.js. */

/** `0.8 s`, `41 s`, `3 min 07 s`, `1 h 02 min`. */
export function duration(ms: number): string {
  if (ms < 9950) return `${(Math.max(0, ms) / 1000).toFixed(1)} s`;
  return elapsed(Math.round(ms / 1000) * 1000);
}

/** Like {@link duration}, but in whole seconds, for a time that counts up. */
export function elapsed(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min ${twoDigits(seconds % 60)} s`;
  return `${Math.floor(minutes / 60)} h ${twoDigits(minutes % 60)} min`;
}

function twoDigits(count: number): string {
  return String(count).padStart(2, '0');
}
