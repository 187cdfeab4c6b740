import type { HoldScope } from '../../../proto/nack-hold-types.ts';
import type { EncodedResult } from '../resources/job-result-encoding.ts';
import type { DeliveredMessage } from './lease-continuation-rule.ts';

/** A consumer's action on one leased message: ack, nack, reject, extend or release. */
export type Settlement = { readonly late?: true } & (
  | {
      readonly kind: 'ack';
      readonly lease: string;
      /**
       * The message, to look up the outcome after a lost response and to recognise its next
       * delivery.
       */
      readonly message: DeliveredMessage;
      /**
       * Called when the ack leaves this process. Such an ack does not wait for the responses to
       * earlier ones.
       */
      readonly onSent?: () => void;
      /** Whether nothing waits for the response, so that the ack may share a later commit. */
      readonly mayWait?: boolean;
    }
  | ({
      readonly kind: 'ackWithResult';
      readonly lease: string;
      readonly message: DeliveredMessage;
    } & EncodedResult)
  | { readonly kind: 'release'; readonly lease: string }
  | {
      readonly kind: 'nack';
      readonly lease: string;
      readonly delayMs?: number;
      readonly error?: string;
      readonly temporary?: boolean;
      readonly hold?: HoldScope;
    }
  | { readonly kind: 'reject'; readonly lease: string; readonly reason?: string }
  | { readonly kind: 'extend'; readonly lease: string; readonly leaseMs: number }
);
