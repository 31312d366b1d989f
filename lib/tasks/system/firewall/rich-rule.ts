// The rich language of firewalld: see firewalld.richlanguage(5).
import { isNetwork, partsOf, protocolOf, type Rule, rangeOf, type Service, type Traffic } from './rules.ts';

const TOKEN = /\s*(?:([\w-]+)\s*=\s*(?:"([^"]*)"|'([^'"]*)'|([^\s"']+))|([\w-]+))(?=\s|$)/gy;

/**
 * A rule with firewalld's quotes, and a key that is the same for any order of its elements and attributes.
 * @throws Error if it does not consist of words and attributes
 */
export function parseRichRule(given: string): { readonly text: string; readonly key: string } {
  const tokens = [...given.matchAll(TOKEN)];
  if (tokens[0]?.[5] !== 'rule' || tokens.map(([all]) => all).join('') !== given.trimEnd())
    throw new Error(
      `'${given}' is not a rich rule, such as 'rule service name="ssh" limit value="3/m" accept'`,
    );
  const words = tokens.map(([, name, double, single, bare, word = '']) =>
    name ? `${name}="${double ?? single ?? bare}"` : word.replace(/^not$/, 'NOT'),
  );
  if (words.some((word) => word.startsWith('invert=')))
    throw new Error(`'${given}' has the old attribute invert: write NOT after source or destination`);
  let element = '';
  const placed = words.map(normalised).map((word) => {
    if (!/=|^(?:NOT|limit)$/.test(word)) element = word;
    return /^(?:family|priority)=/.test(word) ? word : `${element} ${word}`;
  });
  const key = placed.filter((word) => word !== 'priority="0"').sort();
  return { text: words.join(' '), key: key.join() };
}

/** firewalld changes the case of a MAC address, and `1/minute` to `1/m`. */
function normalised(word: string): string {
  return word.startsWith('mac=') ? word.toLowerCase() : word.replace(/^(value="\d+\/[smhd])[a-z]+/, '$1');
}

export function attribute(text: string, name: string): string | undefined {
  return new RegExp(`[ <]${name}="([^"]+)"`).exec(text)?.[1];
}

/** Of an element of a service, or of a rich rule. */
export function trafficIn(text: string): Traffic {
  const port = attribute(text, 'port');
  return {
    protocol: protocolOf(attribute(text, 'protocol') ?? attribute(text, 'protocol value')),
    ports: port ? rangeOf(port) : undefined,
  };
}

/** What a rich rule allows or denies; nothing if it only logs or forwards. */
export function richRules(text: string, services: (name: string) => Service | undefined): readonly Rule[] {
  const bare = text.replaceAll(/"[^"]*"/g, '');
  const action = / (accept|reject|drop)\b/.exec(bare)?.[1];
  if (action === undefined || / icmp-/.test(bare)) return [];
  const [source, family, name] = ['source address', 'family', 'service name'].map((each) =>
    attribute(text, each),
  );
  const from = source !== undefined && isNetwork(source) ? source : undefined;
  const rule = {
    allows: action === 'accept',
    from: from ?? (family && (family === 'ipv4' ? '0.0.0.0/0' : '::/0')),
    priority: Number(attribute(text, 'priority') ?? 0),
    isConditional: / (destination|source-port) /.test(bare) || (from === undefined && / source /.test(bare)),
    words: ['rich-rule', text],
  };
  if (name) return partsOf({ ...rule, service: services(name) ?? { name, parts: [] } });
  return [{ ...rule, ...(/ source-port /.test(bare) ? {} : trafficIn(text)) }];
}
