/** The queries from which a node builds the address tree. */
export type AddressQuery =
  /**
   * Gets the offsets between which these topics keep messages. Topics that never had one are left
   * out.
   */
  | { readonly type: 'topicSpans'; readonly ids: readonly number[] }
  /** Lists the last messages of a topic in [from, below), without their content. */
  | {
      readonly type: 'addressSlice';
      readonly topic: number;
      readonly from: number;
      readonly below: number;
    }
  /**
   * Lists the retained messages that have outlasted the topic's retention, from the address `from`
   * on.
   */
  | { readonly type: 'oldRetained'; readonly topic: number; readonly from: string }
  /** Reads messages by their offsets. Large payloads are cut. */
  | { readonly type: 'addressValues'; readonly offsets: readonly number[] };

/**
 * A message without its content. `at` is 0 if its time is unknown. An empty retained message
 * `clears` its address.
 */
export type Sighting = readonly [address: string, offset: number, at: number, clears: boolean];

export type TopicSpan = Readonly<Record<'id' | 'trimmed' | 'end' | 'retained', number>>;

interface ValueRow extends Readonly<Record<'offset' | 'topic' | 'publishedAt' | 'size', number>> {
  readonly publishedBy: string;
  readonly client: string | undefined;
  readonly payload: Uint8Array;
  readonly contentType: string | undefined;
  /** Whether the address has a retained message now. It may be an earlier one. */
  readonly isRetained: boolean;
}

export interface AddressQueryResults {
  readonly topicSpans: readonly TopicSpan[];
  /** The messages, newest first. Those before `below` are left to read. */
  readonly addressSlice: { readonly sightings: readonly Sighting[]; readonly below: number };
  readonly oldRetained: {
    readonly sightings: readonly Sighting[];
    readonly next: string | undefined;
  };
  readonly addressValues: readonly ValueRow[];
}
