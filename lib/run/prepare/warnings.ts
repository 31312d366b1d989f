import type { RunEvent } from '../../model/results/events.ts';
import { Mistakes } from '../../util/mistakes.ts';
import { strictError } from '../../validation/rules/strict.ts';
import { isStrictCode, type WarningCode } from '../../validation/rules/warning-codes.ts';

/** Collects warnings before a run begins. The same warning for several hosts is shown once. */
export class Warnings {
  readonly #byText = new Map<string, { readonly code: WarningCode; readonly hosts: Set<string> }>();

  readonly add = (text: string, code: WarningCode, host?: string): void => {
    // A later check may find that the cause of a warning breaks a rule.
    if (isStrictCode(code) && this.#byText.get(text)?.code !== code) this.#byText.delete(text);
    const { hosts } = this.#byText.getOrInsertComputed(text, () => ({ code, hosts: new Set<string>() }));
    if (host !== undefined) hosts.add(host);
  };

  /** @throws PlayError `input` with all broken rules */
  refuseRules(): void {
    const mistakes = new Mistakes();
    for (const [text, { code }] of this.#byText)
      if (isStrictCode(code)) mistakes.add(strictError(text, code));
    mistakes.refuse();
  }

  get events(): readonly Extract<RunEvent, { type: 'warning' }>[] {
    return [...this.#byText].map(([text, { code, hosts }]) => {
      const [host, ...others] = hosts;
      if (others.length > 0) return { type: 'warning', code, text: `${text} (${hosts.size} hosts)` };
      return { type: 'warning', code, ...(host === undefined ? {} : { host }), text };
    });
  }
}
