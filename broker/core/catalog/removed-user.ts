// The rules for deleting a user. A deleted user stays in the catalog as a disabled one, until an admin frees the name.
import type { ClientRecord } from '../session/client-record.ts';
import type { CatalogFold } from './catalog-fold.ts';
import type { DefinitionRecord, GrantRecord, SessionRecord, UserRecord } from './catalog-record.ts';

/** The record that keeps a deleted user's name reserved. It has no password and no quotas. */
export function reservedName({ id, name, createdAt }: UserRecord): UserRecord {
  return { kind: 'user', id, name, createdAt, passwordHash: '', admin: false, disabled: true, deleted: true };
}

/** Whether no other enabled admin exists. Two admins may try to delete each other at the same moment. */
export function isLastAdmin({ users }: CatalogFold, user: UserRecord): boolean {
  const isAdmin = ({ admin, disabled }: UserRecord) => admin && !disabled;
  return isAdmin(user) && ![...users.values()].some((other) => other !== user && isAdmin(other));
}

/** The log-in sessions, tokens and grants that end with a user. */
export function rightsOf({ sessions, grants }: CatalogFold, user: string): (SessionRecord | GrantRecord)[] {
  const ended = [...grants.values()].filter((grant) => grant.user === user || grant.owner === user);
  return [...sessions.of(user), ...ended];
}

export function clientsOf({ clients }: CatalogFold, user: string): ClientRecord[] {
  return [...clients.values()].filter((client) => client.user === user);
}

/** The definitions that a user owns. An automatic topic counts for its first user. */
export function ownedBy(catalog: CatalogFold, user: string): DefinitionRecord[] {
  return [...catalog.definitions()].filter((one) => ('firstUser' in one ? one.firstUser : one.owner) === user);
}

/** The queues and subscriptions whose webhook or dead-letter target runs on this user's rights. */
export function setUpBy(catalog: CatalogFold, user: string): DefinitionRecord[] {
  const groups = [...catalog.queues.values(), ...catalog.subscriptions.values()];
  return groups.filter(
    ({ options }) => options.webhook?.setBy === user || (options.deadTo && options.deadRoute?.setBy === user),
  );
}
