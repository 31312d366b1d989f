import type { Backend } from './backend.ts';
import { parseRichRule } from './rich-rule.ts';
import {
  byPriority,
  type Chain,
  commonPart,
  decidingRule,
  type Edit,
  hasOverlap,
  isClosed,
  isInNetwork,
  isOpen,
  isSame,
  isWithin,
  partsOf,
  prefixOf,
  type Rule,
  type Traffic,
  trafficText,
} from './rules.ts';
import type { Beside } from './state.ts';
import type { FirewallWant } from './want.ts';

/** A chain while it is changed in memory, with the edits so far. */
export class Draft {
  chain: Chain;
  readonly edits: Edit[] = [];
  readonly #backend: Backend;
  readonly #want: FirewallWant;
  readonly #beside: Beside | undefined;

  constructor(chain: Chain, backend: Backend, want: FirewallWant, beside?: Beside) {
    this.#beside = beside;
    this.chain = chain;
    this.#backend = backend;
    this.#want = want;
  }

  /** A sender gets a rule of its own, so that it keeps its access when a rule for more senders is removed. */
  open(traffic: Traffic): void {
    this.#remove(
      (rule) =>
        !rule.allows &&
        !rule.isConditional &&
        !this.#isException(rule) &&
        isWithin(rule, traffic) &&
        isInNetwork(traffic.from, rule.from),
    );
    const first = decidingRule(this.#own(), traffic);
    const isOwn = (rule: Rule) =>
      rule.allows &&
      isRuleFor(rule, traffic) &&
      (traffic.service === undefined || traffic.service.name === rule.service?.name);
    if (first && !first.allows) {
      // A rule before all others would also let banned senders in.
      if (traffic.from === undefined || prefixOf(traffic.from) === 0)
        throw new Error(
          `${trafficText(traffic)} can't be opened, because a rule denies ${trafficText(first)}: remove that rule, or set ${this.chain.isOutgoing ? 'to' : 'from'}`,
        );
      const bans = this.#bansWithin(traffic);
      this.#add('prepend', { ...traffic, allows: true });
      for (const ban of bans) this.#add('prepend', { ...ban, allows: false });
    }
    if (!this.chain.rules.some(isOwn)) this.#add('append', { ...traffic, allows: true });
    this.#comment(traffic);
  }

  /** A sender gets a rule of its own, so that it stays out when a later task opens the port to more senders. */
  close(traffic: Traffic): void {
    this.#remove((rule) => rule.allows && isWithin(rule, traffic) && !this.#isException(rule));
    const isBan = traffic.from !== undefined && prefixOf(traffic.from) > 0;
    const isOwn = (rule: Rule) => !rule.allows && isRuleFor(rule, traffic);
    if (!isClosed(this.#own(), traffic) || (isBan && !this.chain.rules.some(isOwn))) {
      this.#add('prepend', { ...traffic, allows: false });
      for (const { protocol, ports, from } of this.chain.rules.filter((rule) => this.#isException(rule)))
        this.#add('prepend', { protocol, ports, from, allows: true });
    }
    this.#comment(traffic);
  }

  /** Removes the rule that allows, or denies, exactly this traffic. */
  withdraw(traffic: Traffic, allows = true): void {
    this.#remove((rule) => rule.allows === allows && !rule.isConditional && isSame(rule, traffic));
  }

  /** Closes the traffic to all but these senders, who may need {@link open} again afterwards. */
  closeToOthers(traffic: Traffic, senders: readonly string[]): void {
    const isOther = ({ from }: Traffic) => !senders.some((sender) => isInNetwork(from, sender));
    this.#remove((rule) => rule.allows && isWithin(rule, traffic) && isOther(rule));
    if (isOther(traffic) && isOpen(this.#own(), traffic)) this.#add('prepend', { ...traffic, allows: false });
  }

  setPolicy(allows: boolean): void {
    if (this.chain.allows !== allows) this.#edit('policy', [{ allows }], { allows });
  }

  /** Adds or removes a source of a zone. */
  setSource(source: string, isPresent: boolean): void {
    const { sources } = this.chain;
    const found = sources.find((each) => isSame({ from: each }, { from: source }));
    if (isPresent === (found !== undefined)) return;
    const rule = { allows: true, isEntry: true, words: ['source', found ?? source] };
    const others = sources.filter((each) => each !== found);
    this.#edit(isPresent ? 'append' : 'remove', [rule], {
      sources: isPresent ? [...others, source] : others,
    });
  }

  /** Adds or removes a rich rule of a zone. @param rules what it allows or denies */
  setRichRule(given: string, rules: readonly Rule[], isPresent: boolean): void {
    const { chain } = this;
    const { text, key } = parseRichRule(given);
    const { richRules = [] } = chain;
    const found = richRules.find((each) => parseRichRule(each).key === key);
    if (isPresent === (found !== undefined)) return;
    const rule = { allows: true, isEntry: true, words: ['rich-rule', found ?? text] };
    this.#edit(isPresent ? 'append' : 'remove', [rule], {
      richRules: isPresent ? [...richRules, text] : richRules.filter((each) => each !== found),
      rules: isPresent
        ? byPriority([...chain.rules, ...rules])
        : chain.rules.filter(({ words }) => words?.[1] !== found),
    });
  }

  /** Whether it is the rule of another task that wants the opposite for a part of the traffic. */
  #isException(rule: Rule): boolean {
    const { exceptions = [] } = this.#beside ?? {};
    // The rules of ufw for all senders have the network of their IP version.
    const senders = ({ from }: Traffic) => (from === undefined ? [from, ...this.chain.sources] : [from]);
    return (
      !rule.isConditional &&
      rule.allows === (this.#want.state === 'closed') &&
      exceptions.some((each) => senders(each).some((from) => isSame(rule, { ...each, from })))
    );
  }

  /** The chain without the exceptions, and as open as other tasks make it. */
  #own(): Chain {
    const { rules, allows } = this.chain;
    return {
      ...this.chain,
      rules: rules.filter((rule) => !this.#isException(rule)),
      allows: allows || this.#beside?.needsRule === true,
    };
  }

  /** The parts of the traffic that rules for some of its senders deny now. */
  #bansWithin(traffic: Traffic): readonly Traffic[] {
    return this.chain.rules
      .filter((rule) => !rule.allows && !rule.isConditional && hasOverlap(rule, traffic))
      .filter(({ from }) => !isInNetwork(traffic.from, from))
      .map((rule) => commonPart(rule, traffic))
      .filter((part) => isClosed(this.chain, part));
  }

  /** The rules that match, with the other parts of their services. A service with several counts only if the task names it. */
  #find(matches: (rule: Rule) => boolean): readonly Rule[] {
    const named = [this.#want.service].flat();
    const { rules } = this.chain;
    const found = rules.filter(
      (rule) =>
        rule.words && (partsOf(rule).length === 1 || named.includes(rule.service?.name)) && matches(rule),
    );
    return rules.filter((rule) => found.some(({ words }) => String(words) === String(rule.words)));
  }

  #comment(traffic: Traffic): void {
    const { comment } = this.#want;
    if (comment === undefined) return;
    const old = this.#find(
      (rule) =>
        isSame(rule, traffic) && rule.service?.name === traffic.service?.name && rule.comment !== comment,
    );
    const commented = (rule: Rule) => (old.includes(rule) ? { ...rule, comment } : rule);
    this.#edit('comment', old.map(commented), { rules: this.chain.rules.map(commented) });
  }

  #remove(matches: (rule: Rule) => boolean): void {
    const gone = this.#find(matches);
    this.#edit('remove', gone, { rules: this.chain.rules.filter((rule) => !gone.includes(rule)) });
  }

  /** A rule before all others is for one port, also of a service. */
  #add(how: 'append' | 'prepend', wanted: Rule): void {
    const given = { ...wanted, service: how === 'append' ? wanted.service : undefined };
    // ufw skips a rule that it has in another position.
    if (!given.service) this.#remove((rule) => !rule.isConditional && !rule.service && isSame(rule, given));
    const { chain } = this;
    const priority = how === 'append' ? 0 : Math.min(0, chain.rules[0]?.priority ?? 0) - 1;
    const words = this.#backend.wordsOf({ ...given, priority }, chain);
    const rules = partsOf({ ...given, priority, words, comment: this.#want.comment });
    this.#edit(how, rules, {
      rules: how === 'append' ? [...chain.rules, ...rules] : [...rules, ...chain.rules],
    });
  }

  /** Records an edit for each rule, and what the edits change in the chain. */
  #edit(how: Edit['how'], rules: readonly Rule[], changed: Partial<Chain>): void {
    this.edits.push(...rules.map((rule) => ({ how, rule, chain: this.chain })));
    this.chain = { ...this.chain, ...changed };
  }
}

/** Whether the rule decides about all of the traffic, and about no other senders. */
function isRuleFor(rule: Rule, traffic: Traffic): boolean {
  return !rule.isConditional && isWithin(traffic, rule) && isInNetwork(rule.from, traffic.from);
}
