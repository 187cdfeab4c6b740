import type { SettleResults } from '../../../proto/http/messages.ts';
import { type NotHeldReason, notHeldReasons } from '../../../proto/nack-hold-types.ts';
import { warnOnce } from '../warn-once.ts';

/** Prints each reason why a nack has held nothing, once. */
export function warnOfRefusedHolds(group: string, results: SettleResults['results']): void {
  for (const result of results) {
    if ('notHeld' in result) {
      const reason = notHeldReasons[result.notHeld as NotHeldReason] ?? result.notHeld;
      warnOnce(`a nack in ${group} held no other messages. ${reason}`);
    }
  }
}
