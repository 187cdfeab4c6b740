import { test } from 'uvu';
import { registerStoreTests } from './conformance/register-with-uvu.ts';
import { MemoryStorageAdapter } from './memory-storage-adapter.ts';

registerStoreTests({
  name: 'memory',
  open: (body) => {
    const adapter = new MemoryStorageAdapter();
    return body({ createAdapter: () => adapter, flipBit: async (bytes) => adapter.flipBit(bytes) });
  },
});

test.run();
