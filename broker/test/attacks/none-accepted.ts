import * as assert from 'uvu/assert';

export interface Attack {
  readonly name: string;
  /** Resolves to true if the broker accepted the attack. */
  readonly isAccepted: () => Promise<boolean>;
}

/**
 * Tries all attacks and says how many there were; fails with the names of those that were accepted.
 */
export async function noneAccepted(what: string, attacks: Iterable<Attack>): Promise<void> {
  const accepted: string[] = [];
  let tried = 0;
  for (const { name, isAccepted } of attacks) {
    tried += 1;
    if (await isAccepted()) {
      accepted.push(name);
    }
  }
  console.log(`${what}: ${tried} tried, ${accepted.length} accepted`);
  assert.ok(tried > 0, 'something was tried');
  assert.equal(accepted, []);
}
