import { type IncidentChange, isSameIncident } from '../../groups/incident-records.ts';
import type { InputOf } from '../input-and-effect-types.ts';
import type { LeaderContext } from '../leader-context.ts';
import { LeaderPart } from '../leader-part.ts';
import type { PublishHandler } from '../publish/publish-handler.ts';

/** Appends changes to the records of incidents. They never wait: their writer tries again later. */
export class IncidentWriter extends LeaderPart {
  readonly #publishing: PublishHandler;
  /** Whether an entry is uncommitted. The writer decides by the committed records only. */
  #isWriting = false;

  constructor(leader: LeaderContext, publishing: PublishHandler) {
    super(leader);
    this.#publishing = publishing;
  }

  /** Responds with the number of changes that were stored. */
  record({ id, changes: wanted }: InputOf<'recordIncidents'>): void {
    const { leader } = this;
    const changes = this.#mayWrite() ? wanted.filter((change) => this.#isAllowed(change)) : [];
    if (changes.length === 0) {
      leader.done(id, 0);
      return;
    }

    const offset = leader.append({ incidentsChanged: { changes } });
    this.#isWriting = true;
    leader.pending.add(offset, () => {
      this.#isWriting = false;
    });
    leader.respondWhenCommitted(id, offset, () => changes.length);
  }

  #mayWrite(): boolean {
    const { isDiskFull, lacksReplicas } = this.#publishing;
    return !isDiskFull && !lacksReplicas && !this.#isWriting;
  }

  /** Values that were read before a purge must not enter the log after it. */
  #isAllowed(change: IncidentChange): boolean {
    const group = this.leader.liveGroup(change.group);
    if (group === undefined || this.leader.locks.isFrozen(group.id)) {
      return false;
    }
    const known = group.incidents.find((incident) => isSameIncident(incident, change));
    return !change.findings || known?.isErased === false;
  }
}
