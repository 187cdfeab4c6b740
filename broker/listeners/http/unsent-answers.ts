import type { FastifyInstance, FastifyReply } from 'fastify';
import type { Budget } from '../../core/memory/budget.ts';

/** An answer or event up to this size counts for no budget. */
const freeBytes = 64 * 1024;
/** The responses that count already. */
const counted = new WeakSet<object>();

/** Counts a large answer or event until the result is disposed. Throws `too_many_requests` if it may be refused. */
export function holdAnswer(budget: Budget, user: string, bytes: number, mayRefuse: boolean): Disposable | undefined {
  if (bytes <= freeBytes) return undefined;
  // One byte is checked, so that an answer which is larger than the user's share still gets through alone.
  const holding = budget.hold(user, mayRefuse ? 1 : 0, 'too_many_requests');
  holding.add(bytes);
  return holding;
}

/** Counts a large answer until it is written. Only a GET is refused, because other calls have had their effect. */
export function countAnswer(budget: Budget, user: string, { raw, request }: FastifyReply, bytes: number): void {
  if (bytes <= freeBytes || counted.has(raw)) return;
  const { socket, method } = request;
  const holding = holdAnswer(budget, user, bytes, method === 'GET')!;
  counted.add(raw);
  const giveBack = () => {
    socket.off('close', giveBack);
    holding[Symbol.dispose]();
  };
  // An answer that waits behind another one on its connection gets no `close` event of its own.
  for (const emitter of [raw, socket]) emitter.once('close', giveBack);
  if (socket.destroyed) giveBack();
}

export function limitAnswers(app: FastifyInstance, budget: Budget): void {
  app.addHook('onSend', ({ identity }, reply, payload, done) => {
    countAnswer(budget, identity?.user ?? '', reply, (payload as string | Buffer | undefined)?.length ?? 0);
    done();
  });
}
