// The rules for deleting a user. A deleted user stays in the catalog as a disabled one, until an
// admin frees the name.
import type { MqttSessionRecord } from '../mqtt/mqtt-session-record.ts';
import type { MqttSessionRecords } from '../mqtt/mqtt-session-records.ts';
import type { GrantRecord, SessionRecord, UserRecord } from './catalog-record.ts';
import type { GrantRecords, SessionRecords, UserRecords } from './record-collections.ts';

interface Catalog {
  readonly users: UserRecords;
  readonly sessions: SessionRecords;
  readonly grants: GrantRecords;
  readonly clients: MqttSessionRecords;
}

/** The record that keeps a deleted user's name reserved. It has no password and no quotas. */
export function userTombstone({ id, name, createdAt }: UserRecord): UserRecord {
  return {
    kind: 'user',
    id,
    name,
    createdAt,
    passwordHash: '',
    admin: false,
    disabled: true,
    deleted: true,
  };
}

/**
 * Whether no other enabled admin exists. Two admins may try to delete each other at the same
 * moment.
 */
export function isLastAdmin({ users }: Catalog, user: UserRecord): boolean {
  const isAdmin = ({ admin, disabled }: UserRecord) => admin && !disabled;
  return isAdmin(user) && ![...users.values()].some((other) => other !== user && isAdmin(other));
}

/** The log-in sessions, tokens and grants that end with a user. */
export function accessRecordsOf(
  { sessions, grants }: Catalog,
  user: string,
): (SessionRecord | GrantRecord)[] {
  const ended = [...grants.values()].filter((grant) => grant.user === user || grant.owner === user);
  return [...sessions.of(user), ...ended];
}

export function clientsOf({ clients }: Catalog, user: string): MqttSessionRecord[] {
  return [...clients.values()].filter((client) => client.user === user);
}
