const UNITS = { 1024: ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'], 1000: ['B', 'kB', 'MB', 'GB', 'TB', 'PB'] };

/** Formats a number of bytes: `16 MiB`, `61.4 MiB`, `512 MiB`, `4.0 GiB`. With the base 1000: `50 MB`. */
export function formatSize(bytes: number, base: 1000 | 1024 = 1024): string {
  const power = UNITS[base].findLastIndex((_, at) => at === 0 || bytes >= base ** at);
  const value = bytes / base ** power;
  const digits = value.toFixed(value >= 100 ? 0 : 1);
  return `${power < 3 ? Number(digits) : digits} ${UNITS[base][power]}`;
}
