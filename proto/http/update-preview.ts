import { type Static, Type } from 'typebox';
import { deletingGroupOptions, deletingTopicOptions } from '../options.ts';
import {
  Counter,
  component,
  exactObject,
  optionalInteger,
  optionalString,
  optionInputs,
} from './common-schemas.ts';

export const GroupUpdateQuery = exactObject(optionInputs(deletingGroupOptions));
export const TopicUpdateQuery = exactObject(optionInputs(deletingTopicOptions));

const countRange = (description: string) =>
  exactObject({ atLeast: Counter, atMost: Counter }, { description });
export type CountRange = Static<ReturnType<typeof countRange>>;

export const UpdatePreview = component('UpdatePreview', {
  messages: Type.Optional(countRange('The messages that would be deleted. Absent if unknown')),
  deadLetters: Type.Optional(countRange('The same for dead letters')),
  results: optionalInteger({
    minimum: 1,
    description:
      'The results and kept ids that a shorter keepResultsMs would delete earlier. Absent if none',
  }),
  warning: optionalString({
    description: 'A sentence about the loss. Absent if the change deletes nothing',
  }),
});
export type UpdatePreview = Static<typeof UpdatePreview>;
