import { type Static, Type } from 'typebox';
import { groupOptions, topicOptions } from '../options.ts';
import {
  Counter,
  component,
  exactObject,
  optionalString,
  optionOutputs,
} from './common-schemas.ts';

const defined = {
  name: Type.String(),
  id: Counter,
  owner: Type.String(),
  partitions: Type.Array(Counter),
};

export const DefinedGroup = component('DefinedGroup', {
  ...defined,
  filter: optionalString({ description: 'The first of `filters`' }),
  filters: Type.Optional(
    Type.Array(Type.String(), { description: 'Only a subscription has them' }),
  ),
  options: exactObject(optionOutputs(groupOptions)),
});
export type DefinedGroup = Static<typeof DefinedGroup>;

export const DefinedTopic = component('DefinedTopic', {
  ...defined,
  options: exactObject(optionOutputs(topicOptions)),
});
export type DefinedTopic = Static<typeof DefinedTopic>;
