import type { ErrorCode } from '../../../../proto/error-catalogue.ts';
import type { GroupCalls } from '../../../router/groups/group-types.ts';
import type { Router } from '../../../router/router-interface.ts';
import type { NameRegister } from '../world.ts';

/** The differences between queues and subscriptions, for clients that use both alike. */
export interface GroupKind {
  readonly register: NameRegister;
  readonly calls: (router: Router) => GroupCalls;
  /** The error code for an unknown name. */
  readonly missing: ErrorCode;
}

export function queueKind(register: NameRegister): GroupKind {
  return { register, calls: ({ queues }) => queues, missing: 'queue_not_found' };
}

export function subscriptionKind(register: NameRegister): GroupKind {
  return {
    register,
    calls: ({ subscriptions }) => subscriptions,
    missing: 'subscription_not_found',
  };
}
