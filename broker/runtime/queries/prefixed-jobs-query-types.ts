/** Lists a page of the jobs with a prefix at offsets [from, below). */
export interface PrefixedJobsQuery {
  readonly type: 'prefixedJobs';
  readonly group: number;
  readonly prefix: string;
  readonly by: string;
  /** If set, only the jobs that `by` sent from this offset on. */
  readonly ownFrom: number | undefined;
  readonly from: number;
  /** Default: the end of the log. */
  readonly below: number | undefined;
}

export interface PrefixedJob {
  readonly dedupId: string;
  readonly isLeased: boolean;
  /** The hash of the service token that sent the job, or 0. */
  readonly tokenHash: number;
}

export interface PrefixedJobs {
  readonly jobs: PrefixedJob[];
  /** The start of the next page. The last page has `below` here. */
  readonly next: number;
  readonly below: number;
}
