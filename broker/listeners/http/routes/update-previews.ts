import {
  GroupUpdateQuery,
  TopicUpdateQuery,
  UpdatePreview,
} from '../../../../proto/http/update-preview.ts';
import { routeDefiner } from '../define-route.ts';
import { namedKinds } from './groups.ts';

/** The routes that report which messages a change of options would delete. */
export const updatePreviewRoutes = namedKinds.map(({ noun, Noun, tag }) =>
  routeDefiner(tag)(`GET /v1/${tag}/:name/update-preview`, `preview${Noun}Update`, {
    summary: `Count the messages that new options of a ${noun} would delete`,
    description:
      'Nothing is changed. A message counts if the new options would delete it within a minute, or before it is due. For a large backlog the response is a range. A shorter `keepResultsMs` counts all results that the queue keeps.',
    permission: `the owner of the ${noun} or an admin`,
    querystring: noun === 'topic' ? TopicUpdateQuery : GroupUpdateQuery,
    responses: { 200: { description: 'The preview', schema: UpdatePreview } },
    errors: ['invalid_options'],
    handle: ({ router }, { identity, params: { name }, query }) =>
      router.previewChange(identity, { kind: noun, name, patch: query }),
  }),
);
