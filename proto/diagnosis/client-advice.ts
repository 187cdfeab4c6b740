// The advice for devices and programs that are refused. Each text is one sentence.

import type { Reason } from './cause-row.ts';

type Facts = Reason['facts'];

/** The reason why a node has refused the login or a publish of a device. */
export type RefusalReason = 'credentials' | 'permission' | 'size' | 'address' | 'limit' | 'other';

/** A name that is neither a pattern of a grant, nor has a meaning in a shell. */
const isPlain = (name: string): boolean => /^\w[\w.:/-]*$/.test(name);

/** Says how a client gets the permission that it lacks. */
export function permissionAdvice(facts: Facts): string {
  const { clientUser: user, permission, grantRights, isGranted, isOwn } = facts;
  const name = facts.address ?? facts.name;
  const wanted = permission === 'see' ? 'a permission' : `the ${permission} permission`;

  if (isGranted && facts.protocol === undefined && facts.client === undefined) {
    return `Ask ${user} to check the program, because this user already has ${wanted}.`;
  }
  if (isGranted) {
    const creates = `creates a token with ${wanted}`;
    return isOwn ? `chasqui token create ${creates}.` : `Ask ${user} for a token with ${wanted}.`;
  }
  if (name === undefined || permission === undefined) {
    return 'Ask the owner or an admin to grant the permission, or stop the client.';
  }
  if (grantRights === undefined) {
    return `Ask the owner of ${name} or an admin to grant ${user} ${wanted}.`;
  }
  if (permission === 'see' || !isPlain(`${name}`) || !isPlain(`${user}`)) {
    return `chasqui grant add gives ${user} ${wanted} on ${name}.`;
  }

  const flags = `${grantRights}`.split(',').map((right) => `--${right}`);
  return `chasqui grant add ${user} ${name} ${flags.join(' ')} grants the permission.`;
}

/**
 * Says how to end the refusals of a device. It names the device, because others in the same incident
 * may have other reasons. A node before release 0.9.0 reports no reason.
 */
export function deviceAdvice(facts: Facts): string {
  const device = facts.client ? `device ${facts.client}` : 'the device';

  switch (facts.reason) {
    case 'permission':
      return permissionAdvice(facts);
    case 'credentials':
      return `Give ${device} a valid password or token, or turn it off if it is retired.`;
    case 'size':
      return `Make ${device} send smaller messages.`;
    case 'address':
      return `Correct the topic name in ${device}, or create the topic.`;
    case 'limit':
      return `Keep ${device} within the limit, or ask an admin to raise it.`;
    default:
      return `Correct the settings of ${device}, or the permissions of its user.`;
  }
}
