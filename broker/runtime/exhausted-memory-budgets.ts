import type { BudgetRefusal, MemoryBudget } from '../core/memory/memory-budget.ts';

/**
 * A budget counts as used up for `min` after a refusal, and up to `max` while the refused call
 * would still not fit.
 */
const usedUpMs = { min: 10_000, max: 3_600_000 };

/**
 * Remembers which memory budgets have refused a call lately, so that `chasqui why` can name them.
 */
export class ExhaustedMemoryBudgets {
  readonly #refusals = new Map<MemoryBudget, BudgetRefusal & { readonly at: number }>();

  get names(): string[] {
    return Array.from(this.#refusals.keys(), ({ name }) => name);
  }

  tick(budgets: readonly MemoryBudget[], now: number): void {
    for (const budget of budgets) {
      if (budget.refused) {
        this.#refusals.set(budget, { ...budget.refused, at: now });
      }
      budget.refused = undefined;
    }
    for (const [budget, { user, bytes, at }] of this.#refusals) {
      if (now - at >= (budget.hasRoom(user, bytes) ? usedUpMs.min : usedUpMs.max)) {
        this.#refusals.delete(budget);
      }
    }
  }
}
