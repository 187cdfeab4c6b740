import {
  type ClientFinding,
  clientDetails,
  clientFacts,
  clientRows,
} from '../../../proto/diagnosis/client-causes.ts';
import { idOf } from '../../../proto/diagnosis/node-causes.ts';
import { queueRows } from '../../../proto/diagnosis/verdict.ts';
import { type Actor, may } from '../../core/catalog/may.ts';
import type { Subject } from './cause-list.ts';

/** Makes one cause of all devices with one problem. In many fleets, each device has its own user. */
export function subjectOfClients(finding: ClientFinding, actor: Actor): Required<Subject> {
  const { row } = finding;
  const mayName = may(actor, 'manageOwnClients');
  const facts = mayName ? clientFacts(finding) : {};

  return {
    id: idOf(row.cause),
    kind: row.cause,
    title: row.title,
    details: mayName ? clientDetails(finding) : ['Log in to see the devices. A token may not.'],
    advice: row.advise(facts).text,
    facts,
    // These causes rank after those of a verdict.
    rank: queueRows.length + clientRows.indexOf(row),
    severity: 'warning',
  };
}
