import './protobuf-setup.ts';
import { chasqui } from '../generated/log.js';
import { StringCachingReader } from './string-caching-reader.ts';

/** Encodes and decodes the entries of a log. */
export const Entry = {
  encode: chasqui.v1.Entry.encode,
  decode: (bytes: Uint8Array) => chasqui.v1.Entry.decode(new StringCachingReader(bytes)),
};
export const {
  Message,
  Outcome,
  PurgeScope,
  GroupState,
  TopicState,
  PartState,
  GroupFoldState,
  ReplicaState,
} = chasqui.v1;
export type Entry = chasqui.v1.Entry;
export type IEntry = chasqui.v1.IEntry;
export type IMessage = chasqui.v1.IMessage;
export type ISettled = chasqui.v1.ISettled;
export type IMovedLetter = chasqui.v1.IMovedLetter;
export type IGroupState = chasqui.v1.IGroupState;
export type IReplaced = chasqui.v1.IReplaced;
export type IRuleWindow = chasqui.v1.IRuleWindow;
export type IRevivedJob = chasqui.v1.IRevivedJob;
export type IJobOrigin = chasqui.v1.IJobOrigin;
export type ITrimmed = chasqui.v1.ITrimmed;
export type IEarlyTrim = chasqui.v1.IEarlyTrim;
export type IResult = chasqui.v1.IResult;
export type IKeptJob = chasqui.v1.IKeptJob;
export type IResultsDropped = chasqui.v1.IResultsDropped;
export type IResultsDrop = chasqui.v1.IResultsDrop;
export type IResultsCut = chasqui.v1.IResultsCut;
export type IRedriven = chasqui.v1.IRedriven;
export type IReturned = chasqui.v1.IReturned;
export type IReturnedMessage = chasqui.v1.IReturnedMessage;
export type IDue = chasqui.v1.IDue;
export type IPostponeRule = chasqui.v1.IPostponeRule;
export type IIncident = chasqui.v1.IIncident;
export type ITakenBack = chasqui.v1.ITakenBack;
export type IGroupDefined = chasqui.v1.IGroupDefined;
export type IGroupSealed = chasqui.v1.IGroupSealed;
export type IGroupRemoved = chasqui.v1.IGroupRemoved;
export type IGrant = chasqui.v1.IGrant;
export type IGroupOptions = chasqui.v1.IGroupOptions;
export type IFilled = chasqui.v1.IFilled;
export type IFilledMessage = chasqui.v1.IFilledMessage;
export type ISeekBegun = chasqui.v1.ISeekBegun;
export type ISought = chasqui.v1.ISought;
export type ITopicDefined = chasqui.v1.ITopicDefined;
export type IRetainedBlock = chasqui.v1.IRetainedBlock;
export type IOrderBlock = chasqui.v1.IOrderBlock;
export type IRetry = chasqui.v1.IRetry;
export type IRun = chasqui.v1.IRun;
export type IScheduleDefined = chasqui.v1.IScheduleDefined;
export type IScheduleState = chasqui.v1.IScheduleState;
export type IDedupRule = chasqui.v1.IDedupRule;
export type ISenderRule = chasqui.v1.ISenderRule;
export type IProducerState = chasqui.v1.IProducerState;
export type IWill = chasqui.v1.IWill;
export type ISessionFilter = chasqui.v1.ISessionFilter;
export type IInboxChange = chasqui.v1.IInboxChange;
export type IInboxDefined = chasqui.v1.IInboxDefined;
export type IInboxState = chasqui.v1.IInboxState;
export type ILeases = chasqui.v1.ILeases;
export type ILeaseState = chasqui.v1.ILeaseState;
