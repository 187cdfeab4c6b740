import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { waitUntil } from '../../test/rig/wait-until.ts';
import type { TestPeer } from './with-peers.ts';

/**
 * Returns the gRPC method of each HTTP/2 stream for calls that this process opens during `work`.
 */
export async function streamsOpenedBy(work: () => Promise<unknown>): Promise<string[]> {
  const methods: string[] = [];
  const record = (event: unknown) => {
    const { headers } = event as { headers: { ':path': string } };
    methods.push(headers[':path'].split('/').at(-1)!);
  };

  subscribe('http2.client.stream.created', record);
  try {
    await work();
  } finally {
    unsubscribe('http2.client.stream.created', record);
  }
  return methods.filter((method) => method !== 'Exchange');
}

/** Pings the node `to` until the calls to it travel on a call stream. */
export async function openCallStream({ network }: TestPeer, to: string): Promise<void> {
  const isOpen = async () => {
    const opened = await streamsOpenedBy(() => network.call(to, { type: 'ping' }));
    return opened.length === 0;
  };
  await waitUntil('the call stream is open', isOpen, { everyMs: 5 });
}
