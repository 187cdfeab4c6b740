import { DefinedGroup, DefinedTopic } from '../../../../proto/http/definitions.ts';
import { routeDefiner } from '../define-route.ts';
import { announceProcess, namedKinds } from './groups.ts';

/** The routes that return the definition of a queue, subscription or topic, without counts. */
export const definitionRoutes = namedKinds.map(({ noun, Noun, tag }) =>
  routeDefiner(tag)(`GET /v1/${tag}/:name/definition`, `get${Noun}Definition`, {
    summary: `The owner, options and partitions of a ${noun}`,
    description: 'The response has no counts, so it also comes while partitions are unavailable.',
    responses: {
      200: {
        description: 'The definition',
        schema: noun === 'topic' ? DefinedTopic : DefinedGroup,
      },
    },
    handle: ({ router }, { identity, params }, reply) => {
      if (tag !== 'topics') {
        announceProcess(reply);
      }
      return router.definition(identity, noun, params.name);
    },
  }),
);
