// The focus on home, while incidents come and go.
//
// Until the user acts, the incidents have the focus whenever there are any. After that, the focus
// moves by itself only if its pane goes away. At the end of the last incident, it goes to the row of
// that queue or subscription.
//
// The user may be about to press a key at that moment, or when the chosen queue leaves an incident
// of several. That key would hit another target. So the next key changes nothing, unless it does the
// same to the same queue as it would have done before.

import { groupCount, groupKey } from '../../../../proto/diagnosis/affected-groups.ts';
import { groupsOf } from '../../../../proto/diagnosis/current-incidents.ts';
import type { AffectedGroup } from '../../../client/client.ts';
import { readGroup, repairsOf } from '../../diagnosis/incident-actions.ts';
import type { IncidentList } from '../../diagnosis/incident-list.ts';
import type { IncidentRow } from '../../diagnosis/shown-incidents.ts';
import { type Action, type Pane, reactionMs } from '../../page.ts';
import type { Screen } from '../../screen.ts';
import { type ListedGroup, nounOf } from '../queues/queues.ts';

/** The time for which a key may still be meant for an incident that has ended by itself. */
const readingMs = 10_000;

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
  readonly repairKeys: readonly Action['key'][];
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
  #hasUserActed = false;
  /** Whether the last frame had incidents. Undefined while they were loading. */
  #hadIncidents: boolean | undefined;
  /** The time at which the focus went to another pane by itself. */
  #jumpedAt = -Infinity;
  #seen: SeenIncident | undefined;
  /** The identity of the incident on which the user last pressed a key that changes something. */
  #repaired: string | undefined;
  /** The incident that ended under the cursor, and the time until which a key may be meant for it. */
  #ended: { readonly incident: SeenIncident; readonly until: number } | undefined;

  constructor(screen: Screen, panes: HomePanes) {
    this.#screen = screen;
    this.#panes = panes;
  }

  /** Chooses the pane with the focus. `current` is undefined when the user has just opened home. */
  choose(current: Pane | undefined): Pane {
    const { incidents, queues } = this.#panes;
    const ended = this.#noteEnd();

    let pane = current ?? incidents;
    if (!this.#hasUserActed) {
      this.#noteJump();
      pane = incidents.isShown ? incidents : queues;
    } else if (!incidents.isShown && (pane === incidents || ended)) {
      pane = ended?.group ? this.#panes.select(ended.group) : queues;
    } else if (pane !== incidents && !this.#panes.isPlaced(pane)) {
      // The incidents have taken the room of the feed or the map.
      this.#jumpedAt = this.#screen.steadyNow();
      pane = queues;
    }

    this.pane = pane;
    this.#seen = pane === incidents ? this.#readSelected() : undefined;
    return pane;
  }

  /** Notes that the user has moved the focus. */
  hold(): void {
    this.#hasUserActed = true;
    this.#jumpedAt = -Infinity;
    this.#seen = undefined;
    this.#ended = undefined;
  }

  /** Notes the user's action in a pane. Returns false if it may be meant for another place. */
  holdFor(action: Action | undefined, pane: Pane | undefined): boolean {
    const now = this.#screen.steadyNow();
    const hasJumped = now - this.#jumpedAt <= reactionMs;
    const ended = this.#ended && now <= this.#ended.until ? this.#ended.incident : undefined;
    const isForEnded = ended !== undefined && !this.#doesTheSame(action, ended, pane);

    const seen = this.#seen;
    this.hold();
    this.#seen = seen;
    this.#repaired = action?.changes ? seen?.identity : undefined;
    return !hasJumped && !isForEnded;
  }

  /** Whether an action does in this pane what it would have done on the incident. */
  #doesTheSame(
    action: Action | undefined,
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

  /** Returns the incident that was under the cursor, if it has ended since the last look. */
  #noteEnd(): SeenIncident | undefined {
    const incident = this.#seen;
    const row = this.#panes.incidents.all.find(({ id }) => id === incident?.rowId);
    const targets = row && [undefined, ...groupsOf(row)].map((group) => identityOf(row, group));
    if (incident === undefined || targets?.includes(incident.identity)) {
      return undefined;
    }

    // The user expects the end of an incident after a repair. Only a double press needs a guard then.
    // A stand-in has not ended at all: the node's list tells of the same trouble.
    const isExpected = incident.identity === this.#repaired || incident.isStandIn;
    const guardMs = isExpected ? reactionMs : readingMs;
    this.#ended = { incident, until: this.#screen.steadyNow() + guardMs };
    return incident;
  }

  #noteJump(): void {
    const { isShown, isKnown } = this.#panes.incidents;
    if (this.#hadIncidents !== undefined && isShown !== this.#hadIncidents) {
      this.#jumpedAt = this.#screen.steadyNow();
    }
    this.#hadIncidents = isKnown ? isShown : undefined;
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
      repairKeys: repairsOf(this.#screen, incident).map(({ key }) => key),
      isStandIn: this.#panes.incidents.isStandIn,
    };
  }
}
