import type { IIncident } from '../../../proto/log/protobuf-types.ts';
import { firstLevel } from '../../../proto/shared/text/topics/mqtt-names.ts';
import type { PrunableEntries } from '../log/prunable-entries.ts';
import type { DeliveryGroup } from './delivery-group.ts';
import {
  noIncidents,
  type StoredIncident,
  withIncidentChange,
  withoutFindings,
} from './incident-records.ts';

const countExamined = (incidents: readonly StoredIncident[]): number =>
  incidents.filter(({ findings }) => findings !== '').length;

/** The part of a partition state that changes the incidents of its groups. */
export class IncidentTable {
  /** The groups that have incidents. */
  readonly groups = new Set<DeliveryGroup>();
  readonly #garbage: PrunableEntries;
  readonly #dirty: Set<number>;

  constructor(garbage: PrunableEntries, dirty: Set<number>) {
    this.#garbage = garbage;
    this.#dirty = dirty;
  }

  /** Lists a group if it has incidents, as it may after a checkpoint. */
  classify(group: DeliveryGroup): void {
    if (group.incidents.length > 0) {
      this.groups.add(group);
    } else {
      this.groups.delete(group);
    }
  }

  change(changes: readonly IIncident[], groupOf: (id: number) => DeliveryGroup): void {
    for (const change of changes) {
      const group = groupOf(change.group ?? 0);
      this.#set(group, withIncidentChange(group.incidents, change));
    }
  }

  erase(group: DeliveryGroup): void {
    this.#set(group, group.incidents.map(withoutFindings));
  }

  /** Erases the findings of the subscriptions whose filter names this topic. */
  eraseOfTopic(name: string): void {
    for (const group of this.groups) {
      if (firstLevel(group.definition.filter) === name) {
        this.erase(group);
      }
    }
  }

  remove(group: DeliveryGroup): void {
    this.#set(group, noIncidents);
  }

  #set(group: DeliveryGroup, incidents: readonly StoredIncident[]): void {
    if (countExamined(incidents) < countExamined(group.incidents)) {
      this.#garbage.findingsErased();
    }
    group.incidents = incidents;
    this.#dirty.add(group.id);
    this.classify(group);
  }
}
