import { untilOnSocket } from '../../../broker/test/rig/network/until-on-socket.ts';
import type { Chasqui } from '../chasqui.ts';

/** Creates the queue `warm-up`, and sends to it until the client uses its socket. */
export async function sendUntilOnSocket(client: Chasqui): Promise<void> {
  await client.queues.create({ name: 'warm-up' });
  let sent = 0;
  let isOver = false;
  const keepSending = async () => {
    for (; !isOver; sent++) {
      await client.queue('warm-up').send({ payload: sent });
    }
  };
  await Promise.all([keepSending(), untilOnSocket(() => sent, 3).finally(() => (isOver = true))]);
}
