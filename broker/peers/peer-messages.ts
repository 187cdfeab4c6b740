import '../../proto/log/protobuf-setup.ts';
import { chasqui } from '../../proto/generated/peer.js';

export const { Frame, CallFrame, CallRequest, CallAnswer, SnapshotRequest, SnapshotPiece, Part } =
  chasqui.peer.v1;
export const {
  PartitionMessage,
  Append: AppendMessage,
  RowBatch: RowBatchMessage,
} = chasqui.peer.v1;
export type Frame = chasqui.peer.v1.Frame;
export type CallFrame = chasqui.peer.v1.CallFrame;
export type IHeartbeat = chasqui.peer.v1.IHeartbeat;
export type IPartitionMessage = chasqui.peer.v1.IPartitionMessage;
export type IRowBatch = chasqui.peer.v1.IRowBatch;
export type ICallRequest = chasqui.peer.v1.ICallRequest;
export type IPartitionRequest = chasqui.peer.v1.IPartitionRequest;
export type IPublish = chasqui.peer.v1.IPublish;
export type IReceive = chasqui.peer.v1.IReceive;
export type ISettle = chasqui.peer.v1.ISettle;
export type ISettleItem = chasqui.peer.v1.ISettleItem;
export type ILeaseClaim = chasqui.peer.v1.ILeaseClaim;
export type ICallAnswer = chasqui.peer.v1.ICallAnswer;
export type ICallError = chasqui.peer.v1.ICallError;
export type IRefused = chasqui.peer.v1.IRefused;
export type IPublishOutcome = chasqui.peer.v1.IPublishOutcome;
export type IGrant = chasqui.peer.v1.IGrant;
export type ISettleOutcome = chasqui.peer.v1.ISettleOutcome;
export type ISnapshotPiece = chasqui.peer.v1.ISnapshotPiece;
export type ISnapshotManifest = chasqui.peer.v1.ISnapshotManifest;
