import type { ListenerContext } from '../../listeners/listener.ts';

/** Metrics that discard everything. */
export const noopMetrics: ListenerContext['metrics'] = {
  answered: () => {},
  refused: () => {},
  refusedItems: () => {},
  page: async () => ({ contentType: 'text/plain', text: '' }),
};
