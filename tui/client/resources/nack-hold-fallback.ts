import type { SettleRequest, SettleResults } from '../../../proto/http/messages.ts';
import { type NotHeldReason, notHeldReasons } from '../../../proto/nack-hold-types.ts';
import { ChasquiError, type Issue } from '../chasqui-error.ts';
import { warnOnce } from '../unknown-option-checks.ts';

const isUnknownHold = ({ path, message }: Issue): boolean =>
  path.endsWith('/hold') && message === 'is not a known field';

/**
 * Sends a request whose nacks ask for holds. An older node gets plain temporary nacks. Each reason
 * why nothing was held is printed once.
 */
export async function settleWithHolds<Results extends SettleResults>(
  group: string,
  request: SettleRequest,
  send: (request: SettleRequest) => Promise<Results>,
): Promise<Results> {
  const response = await send(request).catch((error: unknown) => {
    if (!(error instanceof ChasquiError && error.issues?.some(isUnknownHold))) {
      throw error;
    }
    return settleWithoutHolds(request, send);
  });

  for (const result of response.results) {
    if ('notHeld' in result) {
      const reason = notHeldReasons[result.notHeld as NotHeldReason] ?? result.notHeld;
      warnOnce(`a nack in ${group} held no other messages. ${reason}`);
    }
  }
  return response;
}

async function settleWithoutHolds<Results extends SettleResults>(
  request: SettleRequest,
  send: (request: SettleRequest) => Promise<Results>,
): Promise<Results> {
  const { ack = [], nack = [] } = request;
  const response = await send({ ...request, nack: nack.map(({ hold: _hold, ...plain }) => plain) });

  for (const [at, { hold }] of nack.entries()) {
    const result = response.results[ack.length + at];
    if (hold && result && 'outcome' in result) {
      result.notHeld = 'older_node';
    }
  }
  return response;
}
