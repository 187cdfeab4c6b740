import type { Grant, NewServiceToken, ServiceToken } from '../../proto/http/access.ts';
import type { ShownError } from './broker-port.ts';
import { followSelection, moveSelection } from './follow-selection.ts';

/** What somebody may do beside what everybody may, or what their programs may. */
export interface AccessList<Item> {
  /** Undefined until the node has told. */
  readonly all: readonly Item[] | undefined;
  /** What tells it from the others. */
  readonly selected: string | undefined;
  readonly error: ShownError | undefined;
}

export type AccessDialog =
  /** Without `user` of whoever is logged in. */
  | { readonly kind: 'grants'; readonly user: string | undefined; readonly list: AccessList<Grant> }
  | { readonly kind: 'tokens'; readonly list: AccessList<ServiceToken> };

export type AccessEvent =
  | { readonly type: 'grants-arrived'; readonly user: string | undefined; readonly grants: readonly Grant[] }
  | { readonly type: 'tokens-arrived'; readonly tokens: readonly ServiceToken[] }
  | { readonly type: 'access-failed'; readonly error: ShownError }
  | { readonly type: 'access-moved'; readonly by: number }
  | { readonly type: 'grant-added'; readonly grant: Grant }
  | { readonly type: 'grant-removed'; readonly username: string; readonly pattern: string }
  /** The only time that its secret is known. */
  | { readonly type: 'token-created'; readonly token: NewServiceToken }
  | { readonly type: 'token-removed'; readonly id: string };

export const emptyAccess: AccessList<never> = { all: undefined, selected: undefined, error: undefined };

const patternOf = ({ pattern }: Grant): string => pattern;
const idOf = ({ id }: ServiceToken): string => id;

export function selectedGrant({ list }: Extract<AccessDialog, { kind: 'grants' }>): Grant | undefined {
  return list.all?.find(({ pattern }) => pattern === list.selected);
}

export function selectedToken({ list }: Extract<AccessDialog, { kind: 'tokens' }>): ServiceToken | undefined {
  return list.all?.find(({ id }) => id === list.selected);
}

export function reduceAccess(dialog: AccessDialog, event: AccessEvent): AccessDialog {
  return dialog.kind === 'grants'
    ? { ...dialog, list: reduceGrants(dialog.list, dialog.user, event) }
    : { ...dialog, list: reduceTokens(dialog.list, event) };
}

function reduceGrants(list: AccessList<Grant>, user: string | undefined, event: AccessEvent): AccessList<Grant> {
  const { all = [] } = list;
  switch (event.type) {
    case 'grants-arrived':
      return event.user === user ? withItems(list, event.grants, patternOf) : list;
    case 'grant-added': {
      const { grant } = event;
      if (grant.username !== user) return list;
      const others = all.filter(({ pattern }) => pattern !== grant.pattern);
      return { ...withItems(list, [...others, grant], patternOf), selected: grant.pattern };
    }
    case 'grant-removed':
      return event.username === user
        ? withItems(
            list,
            all.filter(({ pattern }) => pattern !== event.pattern),
            patternOf,
          )
        : list;
    default:
      return reduceAny(list, event, patternOf);
  }
}

function reduceTokens(list: AccessList<ServiceToken>, event: AccessEvent): AccessList<ServiceToken> {
  const { all = [] } = list;
  switch (event.type) {
    case 'tokens-arrived':
      return withItems(list, event.tokens, idOf);
    case 'token-created': {
      // The secret is for another place, and not for long.
      const { token: _, ...token } = event.token;
      return { ...withItems(list, [...all, token], idOf), selected: token.id };
    }
    case 'token-removed':
      return withItems(
        list,
        all.filter(({ id }) => id !== event.id),
        idOf,
      );
    default:
      return reduceAny(list, event, idOf);
  }
}

function reduceAny<Item>(list: AccessList<Item>, event: AccessEvent, keyOf: (item: Item) => string): AccessList<Item> {
  if (event.type === 'access-failed') return { ...list, error: event.error };
  if (event.type !== 'access-moved') return list;
  return { ...list, selected: moveSelection((list.all ?? []).map(keyOf), list.selected, event.by) };
}

function withItems<Item>(
  { all = [], selected }: AccessList<Item>,
  items: readonly Item[],
  keyOf: (item: Item) => string,
): AccessList<Item> {
  return { all: items, selected: followSelection(all.map(keyOf), items.map(keyOf), selected), error: undefined };
}
