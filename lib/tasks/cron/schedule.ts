const SPECIAL = ['@reboot', '@yearly', '@annually', '@monthly', '@weekly', '@daily', '@midnight', '@hourly'];

const FIELDS = [
  { name: 'minute', min: 0, max: 59, words: '' },
  { name: 'hour', min: 0, max: 23, words: '' },
  { name: 'day of the month', min: 1, max: 31, words: '' },
  { name: 'month', min: 1, max: 12, words: 'jan feb mar apr may jun jul aug sep oct nov dec' },
  { name: 'day of the week', min: 0, max: 7, words: 'sun mon tue wed thu fri sat' },
];

/** The schedule with single spaces. Throws if it is invalid: cron would ignore a whole file of `/etc/cron.d` for it. */
export function checkedSchedule(schedule: string): string {
  if (SPECIAL.includes(schedule)) return schedule;
  const parts = schedule.trim().split(/\s+/);
  if (parts.length !== FIELDS.length)
    throw new Error(
      `schedule '${schedule}' needs five fields, as in '30 2 * * 1-5', or is one of ${SPECIAL.join(', ')}`,
    );
  for (const [index, { name, min, max, words }] of FIELDS.entries()) {
    const isValue = (word: string) =>
      /^\d+$/.test(word)
        ? Number(word) >= min && Number(word) <= max
        : words.split(' ').includes(word.toLowerCase());
    for (const item of parts[index]?.split(',') ?? []) {
      const found = /^(?:(\w+)|(?:\*|(\w+)-(\w+))(?:\/0*[1-9]\d*)?)$/.exec(item);
      if (!found?.slice(1).filter(Boolean).every(isValue) || Number(found[2]) > Number(found[3]))
        throw new Error(
          `schedule '${schedule}': '${item}' is not a valid ${name}; use ${min} to ${max}, an ascending range, * or */STEP`,
        );
    }
  }
  return parts.join(' ');
}
