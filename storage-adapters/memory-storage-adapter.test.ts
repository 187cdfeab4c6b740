import { test } from 'uvu';
import { registerStoreTests } from './conformance/conformance.ts';
import { MemoryStorageAdapter } from './memory-storage-adapter.ts';

registerStoreTests({
  name: 'memory',
  open: (body) => {
    const adapter = new MemoryStorageAdapter();
    return body({ createAdapter: () => adapter, flipBit: async (bytes) => adapter.flipBit(bytes) });
  },
});

test.run();
