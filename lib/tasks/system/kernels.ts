/** The newest installed kernel of the running one's flavour, if it is newer. All are names as `uname -r` prints them. */
export function newerKernel(running: string, installed: readonly string[]): string | undefined {
  const { flavour } = partsOf(running);
  return installed
    .filter((each) => partsOf(each).flavour === flavour && compare(each, running) > 0)
    .toSorted(compare)
    .at(-1);
}

/** The end of a name: `-rt-amd64`, `-generic` and `-rpi-2712`, or with rpm `.x86_64` and `.aarch64+64k`. */
const FLAVOUR = /(?:-(?!(?:rc|rpi|arch)\d)[a-z]|-686|\.(?:x86_64|aarch64|ppc64le|s390x|i686)).*$/;

function partsOf(name: string): { readonly version: readonly string[]; readonly flavour: string } {
  const version = name.replace(FLAVOUR, '');
  // Some rpm packages have their flavour in the release.
  const vendor = /uek|elrepo|\.rt(?=\d)/.exec(version)?.[0] ?? '';
  return { version: version.match(/\d+|[a-z]+/gi) ?? [], flavour: vendor + name.slice(version.length) };
}

/** Like rpm: a number is newer than a word, so `553.16.1.el8` is newer than `553.el8`. */
function compare(one: string, other: string): number {
  const [left, right] = [partsOf(one).version, partsOf(other).version];
  for (let i = 0; i < Math.max(left.length, right.length); i += 1) {
    const [a = '', b = ''] = [left[i], right[i]];
    if (a !== b) return rank(a) - rank(b) || (a < b ? -1 : 1);
  }
  return 0;
}

function rank(part: string): number {
  if (part === 'rc') return -2;
  return /^\d/.test(part) ? Number(part) : -1;
}
