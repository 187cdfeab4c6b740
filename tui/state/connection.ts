import type { UiEvent } from './ui-event.ts';
import type { Connection } from './ui-state.ts';

export const notConnected: Connection = {
  phase: 'connecting',
  error: undefined,
  answeredAt: undefined,
  liveSince: undefined,
  retryAt: undefined,
};

export function reduceConnection(connection: Connection, event: UiEvent): Connection {
  switch (event.type) {
    case 'stats-arrived':
      return {
        phase: 'live',
        error: undefined,
        answeredAt: event.now,
        liveSince: connection.phase === 'live' ? connection.liveSince : event.now,
        retryAt: undefined,
      };
    case 'connection-lost':
      return { ...connection, phase: 'lost', error: event.error, retryAt: event.retryAt };
    default:
      return connection;
  }
}
