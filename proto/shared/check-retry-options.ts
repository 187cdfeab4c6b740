type RetryDelays = {
  readonly [K in 'retryDelayMs' | 'retryMaxDelayMs' | 'retryJitter']?: number | null;
};

/** Explains why retry options contradict each other. Undefined if they do not. */
export function retryContradiction({
  retryDelayMs,
  retryMaxDelayMs,
  retryJitter,
}: RetryDelays): string | undefined {
  if (!retryDelayMs) {
    return retryMaxDelayMs || retryJitter
      ? 'retryMaxDelayMs and retryJitter need a retryDelayMs.'
      : undefined;
  }
  return retryMaxDelayMs && retryMaxDelayMs < retryDelayMs
    ? 'retryMaxDelayMs must be at least retryDelayMs.'
    : undefined;
}
