import {
  missedKeepAlivesMin,
  type RefusalFacts,
} from '../../../proto/shared/diagnosis/client-causes.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { CatalogService } from '../catalog-service.ts';
import { SymptomTracker } from '../diagnosis/client-symptom-tracker.ts';
import { type Device, DeviceLoginHistory } from './device-login-history.ts';

const lifetimes = {
  logins: { minMs: 60_000, maxMs: 3_600_000 },
  drops: { minMs: 30_000, maxMs: 300_000, startsFromUser: true, keepsBursts: true },
  takeovers: { minMs: 15_000, maxMs: 60_000 },
  keepAlives: { minMs: 60_000, maxMs: 600_000, restartsFrom: missedKeepAlivesMin },
};
export const dropReportsMax = 100;

/** A sentence about the recently dropped publishes of one user's MQTT clients. */
export type DropReport = Readonly<Record<'user' | 'sentence', string>>;

/** Remembers the problems of this node's MQTT clients that outlive a connection. */
export class DeviceProblemTracker {
  readonly known: DeviceLoginHistory;
  /** The refused CONNECT packets of known devices. */
  readonly logins: SymptomTracker;
  /** The refused publishes. A client with MQTT 3 or QoS 0 never learns of them. */
  readonly drops: SymptomTracker;
  /** The takeovers in which the old connection was still alive. */
  readonly takeovers: SymptomTracker;
  /** The connections that the node has closed because they were silent. */
  readonly keepAlives: SymptomTracker;
  readonly #catalog: CatalogService;

  constructor(catalog: CatalogService) {
    const { runtime } = catalog;
    this.#catalog = catalog;
    this.known = new DeviceLoginHistory(catalog);
    this.logins = new SymptomTracker('device_logins_fail', runtime, lifetimes.logins);
    this.drops = new SymptomTracker('dropped_publishes', runtime, lifetimes.drops);
    this.takeovers = new SymptomTracker('client_id_shared', runtime, lifetimes.takeovers);
    this.keepAlives = new SymptomTracker('keep_alive_missed', runtime, lifetimes.keepAlives);
  }

  get all(): SymptomTracker[] {
    return [this.logins, this.drops, this.takeovers, this.keepAlives];
  }

  /** Records a successful login at any node of the cluster. */
  recordLogin(device: Device): void {
    this.known.add(device);
    if (device.client !== '') {
      this.logins.forget(device.user, device.client);
    }
  }

  /**
   * Records a refused publish. `isCured` returns whether a missing permission was granted since.
   */
  recordDrop(
    user: string,
    client: string,
    text: string,
    facts: RefusalFacts,
    isCured?: () => boolean,
  ): void {
    const isFirst = !this.drops.hasUser(user);
    this.drops.record(user, client, text, isCured, facts);

    if (isFirst) {
      const { problem } = this.drops.get(user, client)!;
      this.#catalog.runtime.events.record('publish_dropped', { user, client, problem });
    }
  }

  /** Describes the drops of one user, or with `undefined` of all users, for `GET /v1/stats`. */
  dropReports(only: string | undefined): DropReport[] {
    const byUser = Map.groupBy(this.drops.list(only), ({ user }) => user);

    return [...byUser].slice(0, dropReportsMax).map(([user, symptoms]) => {
      const total = sumOf(symptoms, ({ count }) => count);
      const { client, problem } = symptoms.reduce((a, b) => (a.ageMs < b.ageMs ? a : b));
      const sentence = `Dropped MQTT publishes: ${total}, the last from the client ${client}. ${problem}`;
      return { user, sentence };
    });
  }
}
