/**
 * The advice for each memory budget that can refuse a call. The other budgets only slow a client
 * down.
 */
const waysOut: Readonly<Record<string, string>> = {
  connections: 'Close idle connections, remove MQTT filters, or keep fewer calls waiting',
  definitions: 'Delete unused queues, topics, subscriptions, schedules or MQTT sessions',
  retained: 'Clear retained messages with empty ones, or delete their topic',
  openFeeds: 'Close some feeds and wait a minute, let viewers share a filter',
  uploads: 'Send fewer large requests at once',
  outgoing: 'Disconnect the MQTT clients that read slowly',
  answers: 'Ask for fewer large messages at once, and read each response without delay',
  messages:
    'Ack or release leased messages, and connect or remove the MQTT clients whose messages wait',
};

/**
 * The advice for a budget that is used up. A node of a later release may name a budget that is
 * unknown here.
 */
export const budgetAdviceOf = (budget: string): string =>
  `${Object.hasOwn(waysOut, budget) ? waysOut[budget] : 'Use less of it'}, or give the node a larger heap.`;
