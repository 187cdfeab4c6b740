/**
 * The media type of a packed batch: a send request that needs no base64, and no JSON for each
 * message. Its first line is the JSON of `POST /v1/messages`, in which `payload` lists sizes in
 * bytes. The payloads follow that line, one after the other. An item with several sizes stands for
 * as many messages, with the same fields and consecutive sequence numbers.
 */
export const packedBatchType = 'application/vnd.chasqui.batch';

/**
 * The media type of the response to a packed batch. Its `results` have runs in place of single
 * receipts.
 */
export const receiptRunsType = 'application/vnd.chasqui.runs+json';
