import type { Connection } from 'pg';
import { ServerError } from '../server/server-errors.ts';

/**
 * Makes a connection to PostgreSQL fail unless its login is bound to the TLS channel. The driver
 * only prefers such a login: it would also give its password to an impostor that asks for it.
 * Call this before the driver adds its own listeners.
 */
export function requireChannelBinding(connection: Connection, location: string): void {
  let isProven = false;
  const refuse = () => {
    const sentence = `${location} offers no login with channel binding; use scram-sha-256 on the server, or replace channel_binding=require with sslmode=verify-full`;
    connection.emit('error', new ServerError('refused', sentence));
    connection.stream.destroy();
  };

  connection.on('authenticationCleartextPassword', refuse);
  connection.on('authenticationMD5Password', refuse);
  connection.on('authenticationSASL', ({ mechanisms }: { mechanisms: string[] }) => {
    if (!mechanisms.includes('SCRAM-SHA-256-PLUS')) {
      refuse();
    }
  });

  // The driver checks the server's proof in this message, and fails if it is wrong.
  connection.on('authenticationSASLFinal', () => {
    isProven = true;
  });
  connection.once('readyForQuery', () => {
    if (!isProven) {
      refuse();
    }
  });
}
