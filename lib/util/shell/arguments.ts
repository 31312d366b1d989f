// Separates the options of a command line from its operands, as getopt does.

/** How a program reads its command line. Lists of options are separated by spaces. */
export interface Syntax {
  /** Options that take a value. */
  readonly valued?: string;
  /** Instead of `valued`: the only options that take no value. */
  readonly flags?: string;
  /** Options whose value is optional and must be attached, as in `sed -i.bak`. */
  readonly attached?: string;
  /** Options that take two values. */
  readonly pairs?: string;
  /** Options whose value is code. */
  readonly code?: string;
  /** Options whose value names a file or module with the code. */
  readonly file?: string;
  /** How many operands may precede an option. Default: any number. */
  readonly leading?: number;
}

export interface Arguments {
  readonly operands: readonly string[];
  /** The values of the listed options, in order. An option without a value gives an empty string. */
  values(options: string | undefined): readonly string[];
}

const isListed = (name: string, list = ''): boolean => list.split(' ').includes(name);

export function parseArguments(words: readonly string[], syntax: Syntax): Arguments {
  const { valued, flags, attached, pairs, code, file, leading = words.length } = syntax;
  const takesValue = (name: string): boolean =>
    flags ? !isListed(name, flags) : [valued, pairs, code, file].some((list) => isListed(name, list));
  const rest = [...words];
  const operands: string[] = [];
  const options: (readonly [name: string, value: string])[] = [];
  const add = (name: string, value: string | undefined): void => {
    options.push([name, value ?? (takesValue(name) ? rest.shift() : '') ?? '']);
    if (isListed(name, pairs)) rest.shift();
  };
  while (operands.length <= leading) {
    const word = rest.shift();
    if (word === undefined || word === '--') break;
    const [name = '', value] = word.split(/=(.*)/s);
    if (word.startsWith('--') || (word && !flags && takesValue(word))) add(name, value);
    else if (!/^[-+]./s.test(word)) operands.push(word);
    else
      for (let at = 1; at < word.length; at += 1) {
        const option = `-${word[at]}`;
        const isLast = takesValue(option) || isListed(option, attached) || word[at + 1] === '=';
        add(option, (isLast && word.slice(at + 1)) || undefined);
        if (isLast) break;
      }
  }
  return {
    operands: [...operands, ...rest],
    values: (list) => options.filter(([name]) => isListed(name, list)).map(([, value]) => value),
  };
}
