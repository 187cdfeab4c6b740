import type { Refusals } from '../../../proto/diagnosis/cause-row.ts';
import {
  type ClientFinding,
  type ClientSymptom,
  clientDetails,
  clientFacts,
  clientRows,
  findClientCauses,
} from '../../../proto/diagnosis/client-causes.ts';
import { idOf } from '../../../proto/diagnosis/node-causes.ts';
import { queueRows } from '../../../proto/diagnosis/verdict.ts';
import type { CatalogFold } from '../../core/catalog/catalog-fold.ts';
import { type Actor, may } from '../../core/catalog/may.ts';
import { isAllowed, storedActor } from '../../core/catalog/resource-access.ts';
import type { Subject } from './cause-list.ts';
import type { Judged } from './explain-group.ts';

/** Makes one cause of all clients with one problem. In many fleets, each device has its own user. */
export function subjectOfClients(finding: ClientFinding, actor: Actor): Required<Subject> {
  const { row } = finding;
  const mayName = may(actor, 'manageOwnClients');
  const facts = mayName ? clientFacts(finding, actor.user) : {};
  const hidden = `Log in to see the ${row.isOfPrograms ? 'programs' : 'devices'}. A token may not.`;

  return {
    id: idOf(row.cause),
    kind: row.cause,
    title: row.title,
    details: mayName ? clientDetails(finding) : [hidden],
    advice: row.advise(facts).text,
    facts,
    // These causes rank after those of a verdict.
    rank: queueRows.length + clientRows.indexOf(row),
    severity: 'warning',
  };
}

/**
 * Describes the refused programs of a queue or subscription. A refused password names no queue. Its
 * program is therefore listed only where consumers are missing, and it could be one.
 */
export function refusalsOfGroup(
  catalog: CatalogFold,
  actor: Actor,
  { record, reasons }: Pick<Judged, 'record' | 'reasons'>,
  reported: readonly ClientSymptom[],
): Refusals[] {
  const lacksConsumers = reasons.some(({ cause }) => cause === 'no_consumers');
  const couldConsume = ({ user, program }: ClientSymptom) => {
    const account = storedActor(catalog, user);
    const scope = program!.scope;
    return account !== undefined && isAllowed(catalog, { ...account, scope }, 'receive', record);
  };
  const own = reported.filter(
    (one) => one.program!.target !== undefined || (lacksConsumers && couldConsume(one)),
  );

  return findClientCauses(own).map((finding) => {
    const { kind, title, details, advice, facts } = subjectOfClients(finding, actor);
    return { kind, title, details, advice, facts };
  });
}
