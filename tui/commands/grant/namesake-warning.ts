// A grant is for a name, which a queue, a topic and a subscription can have at the same time.
import type { Permission } from '../../../proto/access-table.ts';
import { limits } from '../../../proto/limits.ts';
import { listText } from '../../../proto/shared/text/join-words.ts';
import type { CallOptions, Chasqui } from '../../client/client.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { accessOf, type GroupAccess } from '../../text/access-text.ts';

const kinds = ['queue', 'topic', 'subscription'] as const;

interface Namesake {
  readonly kind: (typeof kinds)[number];
  readonly owner: string;
  /** A public topic counts as shared. */
  readonly access: GroupAccess;
}

/** Fetches the queue, topic and subscription of a name, as far as the user may see them. */
async function fetchNamesakes(client: Chasqui, name: string, call: CallOptions) {
  const fetchOne = async (kind: Namesake['kind']): Promise<Namesake[]> => {
    try {
      const { owner, options } = await client[`${kind}s`].definition(name, call);
      return [{ kind, owner, access: accessOf(options) }];
    } catch (error) {
      if (hasErrorCode(error, `${kind}_not_found`) || hasErrorCode(error, 'forbidden')) {
        return [];
      }
      throw error;
    }
  };
  return (await Promise.all(kinds.map(fetchOne))).flat();
}

/** Whether a grant allows something that not every user may do anyway. */
function isOpenedBy(permissions: readonly Permission[], { access }: Namesake): boolean {
  if (access === 'private' || permissions.includes('admin')) {
    return true;
  }
  return access === 'not shared' && permissions.some((permission) => permission !== 'publish');
}

/**
 * Says what a grant opens, if the user may mean only one of several things with its name. Otherwise
 * returns undefined.
 */
export async function namesakeWarning(
  client: Chasqui,
  { pattern, permissions }: { pattern: string; permissions: readonly Permission[] },
  call: CallOptions,
): Promise<string | undefined> {
  // A prefix is meant to cover many things, and an address covers only a topic.
  if (!new RegExp(limits.namePattern).test(pattern)) {
    return undefined;
  }

  // Nobody means a public topic with a grant that changes nothing for it.
  const named = (await fetchNamesakes(client, pattern, call)).filter(
    (one) => one.kind !== 'topic' || isOpenedBy(permissions, one),
  );
  if (named.length < 2) {
    return undefined;
  }

  // An admin's grant applies whoever the owner is.
  const { username, admin } = await client.users.me(call);
  const covered = named.filter(({ owner }) => admin || owner === username);
  const opened = covered.filter((one) => isOpenedBy(permissions, one));
  if (covered.length < 2 || opened.length === 0) {
    return undefined;
  }

  const texts = opened.map(({ kind, owner, access }) => {
    const whose = owner === username || owner === '' ? 'the' : `${owner}'s`;
    return `${whose} ${access === 'private' ? 'private ' : ''}${kind} ${pattern}`;
  });
  return `A grant applies to everything named ${pattern}. This one opens ${listText(texts)}.`;
}
