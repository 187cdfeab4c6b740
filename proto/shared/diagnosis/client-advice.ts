// The advice for devices and programs that are refused. Each text is one sentence.

import type { Advice, Reason } from './cause-definition.ts';

type Facts = Reason['facts'];

/** The reason why a node has refused the login or a publish of a device. */
export type RefusalReason = 'credentials' | 'permission' | 'size' | 'address' | 'limit' | 'other';

/** A name that is neither a pattern of a grant, nor has a meaning in a shell. */
const isPlain = (name: string): boolean => /^\w[\w.:/-]*$/.test(name);

/** Says how a client gets the permission that it lacks. */
export function permissionAdvice(facts: Facts): Advice {
  const { clientUser: user, permission, grantRights, isGranted, isOwn } = facts;
  const name = facts.address ?? facts.name;
  const wanted = permission === 'see' ? 'a permission' : `the ${permission} permission`;

  if (isGranted && facts.protocol === undefined && facts.client === undefined) {
    return { text: `Ask ${user} to check the program, because this user already has ${wanted}.` };
  }
  if (isGranted) {
    return { text: `${isOwn ? 'Create' : `Ask ${user} for`} a token with ${wanted}.` };
  }
  if (name === undefined || permission === undefined) {
    return { text: 'Ask the owner or an admin to grant the permission, or stop the client.' };
  }
  if (grantRights === undefined) {
    return { text: `Ask the owner of ${name} or an admin to grant ${user} ${wanted}.` };
  }
  if (permission === 'see' || !isPlain(`${name}`) || !isPlain(`${user}`)) {
    return { text: `If ${user} should have ${wanted} on ${name}, grant it.` };
  }

  // Any user can be refused, so a refusal is no reason to trust that user.
  const flags = `${grantRights}`.split(',').map((permission) => `--${permission}`);
  return {
    text: `Check that ${user} should have ${wanted}.`,
    repair: { command: ['grant', 'add', `${user}`, `${name}`, ...flags], isSafe: false },
  };
}

/**
 * Says how to end the refusals of a device. It names the device, because others in the same
 * incident may have other reasons.
 */
export function deviceAdvice(facts: Facts): Advice {
  const device = facts.client ? `device ${facts.client}` : 'the device';

  switch (facts.reason) {
    case 'permission':
      return permissionAdvice(facts);
    case 'credentials':
      return { text: `Give ${device} a valid password or token, or turn it off if it is retired.` };
    case 'size':
      return { text: `Make ${device} send smaller messages.` };
    case 'address':
      return { text: `Correct the topic name in ${device}, or create the topic.` };
    case 'limit':
      return { text: `Keep ${device} within the limit, or ask an admin to raise it.` };
    default:
      return { text: `Correct the settings of ${device}, or the permissions of its user.` };
  }
}
