// The focus on home, while incidents come and go.
//
// The cursor follows the incidents until the user takes it elsewhere. When its incident ends, it
// goes to the next one. After the last one, it waits on that queue or subscription for a later
// incident.
//
// The user's next key may still be meant for the incident that has ended. So that key changes
// nothing, unless it does the same to the same queue as it would have done before.

import {
  groupCount,
  groupKey,
} from '../../../../proto/shared/diagnosis/incidents/affected-groups.ts';
import { incidentGroupsOf } from '../../../../proto/shared/diagnosis/incidents/current-incidents.ts';
import type { AffectedGroup } from '../../../client/client.ts';
import { incidentRepairs, readGroup } from '../../diagnosis/incident-actions.ts';
import type { IncidentList } from '../../diagnosis/incident-list.ts';
import type { IncidentRow } from '../../diagnosis/stable-incident-rows.ts';
import { type Pane, reactionMs, type ScreenAction } from '../../page.ts';
import type { Screen } from '../../screen.ts';
import { type ListedGroup, nounOf } from '../queues/queues-and-subscriptions.ts';

interface HomePanes {
  readonly incidents: IncidentList;
  readonly queues: Pane;
  isPlaced(pane: Pane): boolean;
  /** Selects a queue or subscription in its list, and returns that list. */
  select(group: ListedGroup): Pane;
  /** The queue or subscription under the cursor of a list. */
  selectedIn(pane: Pane | undefined): ListedGroup | undefined;
}

/** The incident under the cursor, as the user saw it last. */
interface SeenIncident {
  readonly rowId: string;
  readonly identity: string;
  /** The incident's queue or subscription, if it has only one. */
  readonly group: ListedGroup | undefined;
  readonly repairKeys: readonly ScreenAction['key'][];
  readonly isStandIn: boolean;
}

/** Whether two groups are known, and are one. A queue and a subscription may share a name. */
function isSameGroup(one: ListedGroup | undefined, other: ListedGroup | undefined): boolean {
  if (one === undefined || other === undefined) {
    return false;
  }
  return one.name === other.name && nounOf(one) === nounOf(other);
}

/** Names the target of an incident's keys: an error in all its queues, or else one group. */
function identityOf({ causes }: IncidentRow, group: AffectedGroup | undefined): string {
  const { id, kind } = causes[0]!;
  return kind === 'error' || group === undefined ? id : groupKey(group);
}

export class HomeFocus {
  /** The pane that was chosen last. */
  pane: Pane | undefined;
  readonly #screen: Screen;
  readonly #panes: HomePanes;
  #seen: SeenIncident | undefined;
  /**
   * Set while the cursor waits in a list for an incident. `after` is the last one that it was on.
   */
  #waiting: { readonly after: SeenIncident | undefined } | undefined;
  /** The first incident that has ended under the cursor since the user's last key. */
  #ended: SeenIncident | undefined;
  /** The time at which the cursor last moved by itself for another reason. */
  #jumpedAt = -Infinity;

  constructor(screen: Screen, panes: HomePanes) {
    this.#screen = screen;
    this.#panes = panes;
  }

  /** Chooses the pane with the focus. `current` is undefined when the user has just opened home. */
  choose(current: Pane | undefined): Pane {
    const { incidents, queues } = this.#panes;
    const before = this.#seen;
    if (before !== undefined && this.#hasEnded(before)) {
      this.#recordEnd(before);
    }

    let pane = current ?? incidents;
    if (!incidents.isShown && (pane === incidents || before)) {
      pane = before?.group ? this.#panes.select(before.group) : queues;
      this.#waiting = { after: before };
    } else if (incidents.isShown && this.#waiting) {
      pane = incidents;
      this.#ended ??= this.#waiting.after;
      this.#jumpedAt = this.#screen.steadyNow();
      this.#waiting = undefined;
    } else if (pane !== incidents && !this.#panes.isPlaced(pane)) {
      // The incidents have taken the space of the feed or the map.
      pane = queues;
      this.#jumpedAt = this.#screen.steadyNow();
    }

    this.pane = pane;
    this.#seen = pane === incidents ? this.#readSelected() : undefined;
    return pane;
  }

  /** Records that the user has moved the focus. */
  hold(): void {
    this.#seen = undefined;
    this.#waiting = undefined;
    this.#ended = undefined;
    this.#jumpedAt = -Infinity;
  }

  /** Records the user's action in a pane. Returns false if it may be meant for another pane. */
  holdFor(action: ScreenAction | undefined, pane: Pane | undefined): boolean {
    const hasJumped = this.#screen.steadyNow() - this.#jumpedAt <= reactionMs;
    const isForEnded = this.#ended !== undefined && !this.#doesTheSame(action, this.#ended, pane);
    const isMeantHere = !hasJumped && !isForEnded;

    this.#ended = undefined;
    this.#jumpedAt = -Infinity;
    // A key that only names its target has not taken the cursor anywhere.
    if (isMeantHere || !action?.changes) {
      this.#waiting = undefined;
    }
    return isMeantHere;
  }

  /** Whether an action does in this pane what it would have done on the incident. */
  #doesTheSame(
    action: ScreenAction | undefined,
    incident: SeenIncident,
    pane: Pane | undefined,
  ): boolean {
    const hasReturned = this.#seen?.identity === incident.identity;
    if (hasReturned) {
      return true;
    }

    const isOnIncidents = pane === this.#panes.incidents;
    const selected = isOnIncidents ? this.#seen?.group : this.#panes.selectedIn(pane);
    return isSameGroup(selected, incident.group) && !incident.repairKeys.includes(action?.key);
  }

  /** Whether an incident has left the list, or its chosen queue has left the incident. */
  #hasEnded({ rowId, identity }: SeenIncident): boolean {
    const row = this.#panes.incidents.all.find(({ id }) => id === rowId);
    const targets =
      row && [undefined, ...incidentGroupsOf(row)].map((group) => identityOf(row, group));
    return !targets?.includes(identity);
  }

  #recordEnd(incident: SeenIncident): void {
    // A stand-in has not ended: the node's list reports the same trouble.
    if (incident.isStandIn && !this.#panes.incidents.isStandIn) {
      this.#jumpedAt = this.#screen.steadyNow();
    } else {
      this.#ended ??= incident;
    }
  }

  #readSelected(): SeenIncident | undefined {
    const incident = this.#panes.incidents.selected;
    if (incident === undefined) {
      return undefined;
    }
    return {
      rowId: incident.id,
      identity: identityOf(incident, incident.group),
      group:
        groupCount(incident) === 1 ? readGroup(this.#screen, incident.group)?.value : undefined,
      repairKeys: incidentRepairs(this.#screen, incident).map(({ key }) => key),
      isStandIn: this.#panes.incidents.isStandIn,
    };
  }
}
