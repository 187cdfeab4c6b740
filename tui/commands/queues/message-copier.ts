import { copyHeadersOf, copyIdOf } from '../../../proto/shared/moved-message-fields.ts';
import type { CallOptions, Chasqui, Delivery } from '../../client/client.ts';
import { errorOfItem, payloadBytes } from '../../client/internal.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { keptFields } from '../groups/resend.ts';

/** The fate of one copy. It is neither stored nor failed if its original has ended meanwhile. */
export interface CopyOutcome {
  readonly lease: string;
  readonly isStored: boolean;
  readonly withoutId?: boolean | undefined;
  readonly error?: unknown;
}

interface Route {
  readonly from: string;
  readonly to: string;
}

/** Stores the copies for `queue move`. Below feature level 11, it sends them like new messages. */
export class MessageCopier {
  readonly #client: Chasqui;
  readonly #route: Route;
  readonly #call: CallOptions;
  #canNodeCopy = true;

  constructor(client: Chasqui, route: Route, call: CallOptions) {
    this.#client = client;
    this.#route = route;
    this.#call = call;
  }

  /** Returns one outcome for each message, and never rejects. */
  async copy(batch: readonly Delivery[]): Promise<CopyOutcome[]> {
    try {
      return await (this.#canNodeCopy ? this.#copyInNode(batch) : this.#send(batch));
    } catch (error) {
      if (this.#canNodeCopy && hasErrorCode(error, 'upgrade_needed')) {
        this.#canNodeCopy = false;
        return this.copy(batch);
      }
      return batch.map(({ lease }) => ({ lease, isStored: false, error }));
    }
  }

  async #copyInNode(batch: readonly Delivery[]): Promise<CopyOutcome[]> {
    const { from, to } = this.#route;
    const ids = batch.map(({ id }) => id);
    const results = await this.#client.queues.copyMessages(from, { to, ids }, this.#call);

    return results.map((result, at) => {
      const { lease } = batch[at]!;
      if (!('error' in result)) {
        return { lease, isStored: true, withoutId: result.withoutId };
      }
      const hasEnded = result.error.code === 'message_gone';
      const error = hasEnded ? undefined : errorOfItem(result.error, `queue ${to}`);
      return { lease, isStored: false, error };
    });
  }

  async #send(batch: readonly Delivery[]): Promise<CopyOutcome[]> {
    const { to } = this.#route;
    const target = this.#client.queue(to);
    const dedupIds = await this.#dedupIdsOf(batch);

    const sends = batch.map((message, at) =>
      target.send(copyOf(message, to, dedupIds[at]!), this.#call).then(
        () => ({ lease: message.lease, isStored: true }),
        (error) => ({ lease: message.lease, isStored: false, error }),
      ),
    );
    return Promise.all(sends);
  }

  async #dedupIdsOf(batch: readonly Delivery[]): Promise<string[]> {
    const hasUuid = async ({ id }: Delivery) =>
      (await this.#client.messages.status(id, this.#call)).uuid !== undefined;
    const offsetOf = ({ id }: Delivery) => Number(id.split('-')[1]);

    // All messages after one with a UUID have one too.
    const oldest = batch.reduce((a, b) => (offsetOf(b) < offsetOf(a) ? b : a));
    const allHaveOne = await hasUuid(oldest);

    const dedupIdOf = async (message: Delivery) =>
      copyIdOf(message.id, message.publishedAt, allHaveOne || (await hasUuid(message)));
    return Promise.all(batch.map(dedupIdOf));
  }
}

function copyOf(message: Delivery, to: string, dedupId: string) {
  const { contentType } = message;
  const all = Object.entries(message.headers ?? {}).map(([name, value]) => ({ name, value }));
  const headers = Object.fromEntries(
    copyHeadersOf(all, to).map(({ name, value }) => [name, value]),
  );
  return { ...keptFields(message), payload: payloadBytes(message), contentType, headers, dedupId };
}
