import { type AccessAction, type AccessRule, accessTable } from '../../access-table.ts';

/** The facts about a queue, topic, subscription or schedule that a refused user may know. */
export interface DeniedResource {
  readonly name: string;
  /** Absent if the user may not see the thing. */
  readonly owner?: string | undefined;
  /** Whether it is a queue or subscription that is neither private nor shared. */
  readonly isRestricted?: boolean;
}

/** Tells a logged-in user why an action is refused, and whom to ask. */
export function accessDeniedText(action: AccessAction, resource: DeniedResource): string {
  const { name, owner, isRestricted } = resource;
  const { who, right }: AccessRule = accessTable[action];
  if (who === 'admin') {
    return 'Only an admin may do this.';
  }
  if (action === 'create') {
    return `This broker is closed. To create ${name}, ask an admin for a grant with the admin permission on that name.`;
  }
  if (action === 'share') {
    return 'Ask an admin. You manage grants only for the exact names that you own, and for addresses in your topics.';
  }

  // Automatic topics and MQTT's shared groups belong to no user.
  const isOwnerless = owner === '' || owner?.startsWith('$');
  const ask = isOwnerless ? 'Ask an admin.' : `Ask ${owner ?? 'its owner'} or an admin.`;
  if (who === 'owner') {
    const whose = isOwnerless ? 'has no owner' : `belongs to ${owner ?? 'another user'}`;
    return `${name} ${whose}, so you may not do this. ${ask}`;
  }
  const lack = right === 'any' ? 'have no permission' : `lack the ${right} permission`;
  return `${name} is ${isRestricted ? 'not shared' : 'private'}, and you ${lack} on it. ${ask}`;
}

/** Tells a user why `ifNotExists` refuses a queue or subscription of another user. */
export function foreignNameText(name: string, owner: string): string {
  return `${name} belongs to ${owner}, who has not shared it. Choose another name, or ask ${owner} for a grant.`;
}

/** Tells the holder of a token who may do an action that no token may do. */
export function noTokenText(action: AccessAction): string {
  const { who }: AccessRule = accessTable[action];
  const whom = who === 'admin' ? 'an admin' : who === 'owner' ? 'the owner or an admin' : 'a user';
  return `No token may do this. It needs the login of ${whom}.`;
}
