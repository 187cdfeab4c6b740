import * as schemas from '../../../../proto/http/search-matches.ts';
import { limits } from '../../../../proto/limits.ts';
import { routeDefiner } from '../define-route.ts';
import { disconnectSignalOf } from '../disconnect-signal.ts';
import type { RestRoute } from '../request-middleware.ts';
import { consumersOf, type GroupRouteNames, groupKinds } from './groups.ts';

const readingOwner = (noun: string) =>
  `the owner of the ${noun} or an admin, with permission to read its messages`;

/** The routes that list, delete and postpone the matches of a search. */
export const searchMatchRoutes = [deleteRoutes, postponeRoutes].flatMap((of) =>
  groupKinds.flatMap(of),
);

function deleteRoutes({ noun, Noun, tag }: GroupRouteNames): RestRoute[] {
  const route = routeDefiner(tag);
  return [
    route(`GET /v1/${tag}/:name/matches`, `list${Noun}Matches`, {
      summary: `List the ids of the messages of a ${noun} that match a search`,
      permission: consumersOf(noun),
      description: `A page has at most ${limits.matchesMax} ids. Continue while there is a cursor, even after an empty page.`,
      querystring: schemas.MatchesQuery,
      responses: { 200: { description: 'A page', schema: schemas.MatchesPage } },
      errors: ['invalid_search', 'invalid_cursor'],
      handle: ({ router }, { identity, params, query }, reply) =>
        router[tag].matches.list(identity, params.name, query, disconnectSignalOf(reply)),
    }),

    route(`POST /v1/${tag}/:name/delete-matches`, `delete${Noun}Matches`, {
      summary: `Delete the messages of a ${noun} that match a search`,
      description: `Takes a page of \`GET /v1/${tag}/{name}/matches\`, so that only counted messages are deleted. A message stays if it has left the state, is leased, or no longer matches. An empty search is refused.`,
      permission: readingOwner(noun),
      body: schemas.DeleteMatchesRequest,
      responses: {
        200: { description: 'The number of messages', schema: schemas.DeleteMatchesResult },
      },
      errors: ['invalid_search', 'invalid_message_id'],
      handle: ({ router }, { identity, params, body }) =>
        router[tag].matches.delete(identity, params.name, body),
    }),
  ];
}

function postponeRoutes({ noun, Noun, tag }: GroupRouteNames): RestRoute[] {
  const route = routeDefiner(tag);
  return [
    route(`POST /v1/${tag}/:name/postpone`, `postpone${Noun}Matches`, {
      summary: `Postpone the messages of a ${noun} that match a search, so that the others go first`,
      description: `Sets the one rule of the ${noun}. It covers the ready messages, and those that become ready during \`forMs\`. The response comes once the rule is stored. The counts are complete when \`GET /v1/${tag}/{name}/postponement\` says \`caughtUp\`.`,
      permission: readingOwner(noun),
      body: schemas.PostponeRequest,
      responses: { 200: { description: 'The rule', schema: schemas.Postponement } },
      errors: ['invalid_search'],
      handle: ({ router }, { identity, params, body }) =>
        router[tag].matches.postpone(identity, params.name, body),
    }),

    route(`GET /v1/${tag}/:name/postponement`, `get${Noun}Postponement`, {
      summary: `Get the rule by which a ${noun} postpones messages`,
      permission: consumersOf(noun),
      description: 'The counts of matches that were left ready reset when the leader changes.',
      responses: {
        200: {
          description: 'The counts, and the rule if there is one',
          schema: schemas.Postponement,
        },
      },
      handle: ({ router }, { identity, params }) =>
        router[tag].matches.postponement(identity, params.name),
    }),

    route(`POST /v1/${tag}/:name/retry-postponed`, `retryPostponedOf${Noun}`, {
      summary: `End the postponement of a ${noun}, and make its postponed messages ready`,
      description: 'Delayed and retrying messages stay. Call again while the response says `more`.',
      permission: readingOwner(noun),
      responses: {
        200: { description: 'The number of messages', schema: schemas.RetryPostponedResult },
      },
      handle: ({ router }, { identity, params }) =>
        router[tag].matches.retryPostponed(identity, params.name),
    }),
  ];
}
