import type { Backend } from './backend.ts';
import {
  type Chain,
  decidingRule,
  type Edit,
  isClosed,
  isInNetwork,
  isOpen,
  isWithin,
  prefixOf,
  type Rule,
  type Traffic,
  trafficText,
} from './rules.ts';

/** A chain while it is changed in memory, with the edits so far. */
export class Draft {
  chain: Chain;
  readonly edits: Edit[] = [];
  readonly #backend: Backend;

  constructor(chain: Chain, backend: Backend) {
    this.chain = chain;
    this.#backend = backend;
  }

  /** A sender gets a rule of its own, so that it keeps its access when a rule for more senders is removed. */
  open(traffic: Traffic): void {
    this.#remove(
      (rule) =>
        !rule.allows &&
        !rule.isConditional &&
        isWithin(rule, traffic) &&
        isInNetwork(traffic.from, rule.from),
    );
    const first = decidingRule(this.chain, traffic);
    const isOwn = (rule: Rule) =>
      rule.allows && !rule.isConditional && isWithin(traffic, rule) && isInNetwork(rule.from, traffic.from);
    if (first === undefined || first.allows) {
      if (!this.chain.rules.some(isOwn)) this.#add('append', { ...traffic, allows: true });
    } else if (traffic.from === undefined || prefixOf(traffic.from) === 0) {
      // A rule before all others would also let banned senders in.
      throw new Error(
        `${trafficText(traffic)} can't be opened, because a rule denies ${trafficText(first)}: remove that rule, or set from`,
      );
    } else this.#add('prepend', { ...traffic, allows: true });
  }

  close(traffic: Traffic): void {
    this.#remove((rule) => rule.allows && isWithin(rule, traffic));
    if (!isClosed(this.chain, traffic)) this.#add('prepend', { ...traffic, allows: false });
  }

  /** Closes the traffic to all but these senders, who may need {@link open} again afterwards. */
  closeToOthers(traffic: Traffic, senders: readonly string[]): void {
    const isOther = ({ from }: Traffic) => !senders.some((sender) => isInNetwork(from, sender));
    this.#remove((rule) => rule.allows && isWithin(rule, traffic) && isOther(rule));
    if (isOther(traffic) && isOpen(this.chain, traffic)) this.#add('prepend', { ...traffic, allows: false });
  }

  #remove(matches: (rule: Rule) => boolean): void {
    const { chain } = this;
    const gone = chain.rules.filter((rule) => rule.words && matches(rule));
    this.edits.push(...gone.map((rule): Edit => ({ how: 'remove', rule, chain })));
    this.chain = { ...chain, rules: chain.rules.filter((rule) => !gone.includes(rule)) };
  }

  #add(how: 'append' | 'prepend', given: Rule): void {
    // ufw skips a rule that it has in another position.
    this.#remove((rule) => !rule.isConditional && isWithin(rule, given) && isWithin(given, rule));
    const { chain } = this;
    const priority = how === 'append' ? 0 : Math.min(0, chain.rules[0]?.priority ?? 0) - 1;
    const rule = { ...given, priority, words: this.#backend.wordsOf({ ...given, priority }) };
    this.edits.push({ how, rule, chain });
    this.chain = { ...chain, rules: how === 'append' ? [...chain.rules, rule] : [rule, ...chain.rules] };
  }
}
