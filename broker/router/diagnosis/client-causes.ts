import { commandLines } from '../../../proto/shared/diagnosis/advice.ts';
import type { Advice, Reason, Refusals } from '../../../proto/shared/diagnosis/cause-definition.ts';
import {
  type ClientFinding,
  type ClientSymptom,
  clientDetails,
  clientFacts,
  clientRows,
  findClientCauses,
  type RefusedProgram,
  sumByClient,
} from '../../../proto/shared/diagnosis/client-causes.ts';
import { causeIdOfName } from '../../../proto/shared/diagnosis/cluster/node-causes.ts';
import { queueRows } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { topicOfName } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import { isAllowed, storedActor } from '../../core/catalog/access/resource-access.ts';
import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import type { JudgedGroup } from './add-findings-to-verdict.ts';
import type { CauseSubject } from './cause-collector.ts';

/**
 * Makes one cause of all clients with one problem. In many fleets, each device has its own user.
 */
export function subjectOfClients(
  catalog: CatalogState,
  actor: Actor,
  finding: ClientFinding,
): Required<CauseSubject> {
  const { row } = finding;
  const mayName = may(actor, 'manageOwnClients');
  const facts = mayName ? withGrant(catalog, actor, clientFacts(finding, actor.user)) : {};
  const hidden = `Log in to see the ${row.happened ? 'devices' : 'programs'}, because a token may not see them.`;

  return {
    id: causeIdOfName(row.cause),
    kind: row.cause,
    title: row.title,
    details: mayName ? clientDetails(finding) : [hidden],
    advice: adviceLine(row.advise(facts)),
    facts,
    // These causes rank after those of a verdict.
    rank: queueRows.length + clientRows.indexOf(row),
    severity: 'warning',
  };
}

/** The action of an advice. A client's repair has only plain words, which need no quotes. */
const adviceLine = (advice: Advice): string =>
  commandLines(advice, advice.repair && `chasqui ${advice.repair.command.join(' ')}`)[0]!;

/**
 * Adds the permissions of the grant that helps, if the actor may give it. A grant replaces the
 * earlier one for its name, so it must repeat those permissions.
 */
function withGrant(catalog: CatalogState, actor: Actor, facts: Reason['facts']): Reason['facts'] {
  const { clientUser, permission, kind, address, isGranted } = facts;
  const name = address ?? facts.name;
  if (permission === undefined || name === undefined || isGranted) {
    return facts;
  }

  const records = { queue: catalog.queues, subscription: catalog.subscriptions }[`${kind}`];
  const record = records ? records.get(`${name}`) : catalog.topics.get(topicOfName(`${name}`));
  if (!may(actor, 'manageGrants') && !(record && isAllowed(catalog, actor, 'share', record))) {
    return facts;
  }

  const grants = catalog.grants.of(`${clientUser}`);
  const earlier = grants.find(({ user, pattern }) => user === clientUser && pattern === name);
  const wanted = permission === 'see' ? ['publish', 'consume'] : [permission];
  return { ...facts, grantRights: [...new Set([...(earlier?.rights ?? []), ...wanted])].join() };
}

/** The end of a sentence about a program that lacks a permission. */
export function missingPermissionText({ permission, target }: RefusedProgram): string {
  const lack = permission === 'see' ? 'has no permission' : `lacks the ${permission} permission`;
  return `${lack} on the ${target!.kind} ${target!.name}`;
}

/**
 * Reduces the refusals of another user to what the owner of their target may learn: the user and
 * the permission. Each is built anew, so that no address, token or client id can pass.
 */
function forOwner(symptoms: readonly ClientSymptom[]): ClientSymptom[] {
  const reduced = symptoms.map(({ cause, user, count, ageMs, since, isGranted, program }) => {
    const { target, permission = 'see' } = program!;
    const shown = { target, permission };
    const problem = `A program of user ${user} ${missingPermissionText(shown)}.`;
    return {
      cause,
      user,
      client: problem,
      count,
      ageMs,
      since,
      isGranted,
      problem,
      program: shown,
    };
  });
  return sumByClient(reduced);
}

/**
 * Describes the refused programs of a queue or subscription. A refused password names no queue. Its
 * program is therefore listed only where consumers are missing, and it could be one.
 */
export function refusalsOfGroup(
  catalog: CatalogState,
  actor: Actor,
  { record, reasons }: Pick<JudgedGroup, 'record' | 'reasons'>,
  reported: readonly ClientSymptom[],
): Refusals[] {
  const lacksConsumers = reasons.some(({ cause }) => cause === 'no_consumers');
  const couldConsume = ({ user, program }: ClientSymptom) => {
    const account = storedActor(catalog, user);
    const scope = program!.scope;
    return account !== undefined && isAllowed(catalog, { ...account, scope }, 'receive', record);
  };
  const isShown = ({ user }: ClientSymptom) => user === actor.user || may(actor, 'manageClients');
  const relevant = reported
    .filter((one) => one.program!.target !== undefined || (lacksConsumers && couldConsume(one)))
    .filter((one) => isShown(one) || one.cause === 'permission_refused');

  return findClientCauses(relevant).map(({ row, symptoms: all }) => {
    const symptoms = [...all.filter(isShown), ...forOwner(all.filter((one) => !isShown(one)))];
    const finding = { row, symptoms };
    const { kind, title, details, advice, facts } = subjectOfClients(catalog, actor, finding);
    return { kind, title, details, advice, facts };
  });
}
