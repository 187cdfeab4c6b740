type DedupOptions = Partial<Record<'dedupUntil' | 'keepAckedIds' | 'sendersCancel', unknown>>;

/** Returns an error text if an option needs unique jobs, and the queue has none. */
export function uniqueJobsProblem(options: DedupOptions): string | undefined {
  const name = (['keepAckedIds', 'sendersCancel'] as const).find((one) => options[one]);
  if (name === undefined || options.dedupUntil === 'end') {
    return undefined;
  }
  return `${name} needs dedupUntil: end, which only a new queue can get. Create one with both options.`;
}
