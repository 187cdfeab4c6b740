import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { CatalogState } from '../../core/catalog/catalog-state.ts';
import type { LeaseHolder } from '../../core/dispatch/leases/lease.ts';
import { defaultGroupOptions } from '../../core/groups/group-options.ts';
import { LeaseRevoker } from './lease-revoker.ts';

const queue = { name: 'work', owner: 'ada', options: { ...defaultGroupOptions, private: true } };
const grant = (...rights: string[]): IEntry => ({
  grantDefined: { user: 'bob', grant: { pattern: 'work', rights } },
});

/** Bob holds leases of a private queue by a grant, at a node that leads its partition. */
async function withHolder(
  body: (rig: {
    apply(entry: IEntry): void;
    /** Checks for lost permissions, and catches up with `missed` before it acts. */
    check(missed?: IEntry | BrokerError): Promise<void>;
    ended: LeaseHolder[];
    changes: () => number;
  }) => Promise<void>,
): Promise<void> {
  const state = new CatalogState();
  let offset = 0;
  const apply = (entry: IEntry) => state.apply(offset++, entry);
  for (const entry of [
    { epochStart: {} },
    { groupDefined: queue },
    { userDefined: { name: 'bob' } },
    grant('consume'),
  ]) {
    apply(entry);
  }
  const ended: LeaseHolder[] = [];
  const machine = { holders: [{ group: 1, user: 'bob', token: undefined }] };
  const runner = {
    machine,
    isServing: true,
    notify: ({ type: _, ...holder }: { type: string } & LeaseHolder) => ended.push(holder),
  };
  let missed: IEntry | BrokerError | undefined;
  const catchUp = async () => {
    if (missed instanceof BrokerError) {
      throw missed;
    }
    if (missed !== undefined) {
      apply(missed);
    }
  };
  const revoker = new LeaseRevoker({
    catalog: { log: { state } },
    catalogClient: { catchUp },
  } as never);
  let changes = 0;
  revoker.onChange = () => changes++;
  const check = async (later?: IEntry | BrokerError) => {
    missed = later;
    revoker.tick([runner as never]);
    await new Promise((resolve) => setImmediate(resolve));
  };
  await check();
  await body({ apply, check, ended, changes: () => changes });
}

test('leases end once when their holder has lost the permission, and not before', () =>
  withHolder(async ({ apply, check, ended, changes }) => {
    assert.equal(ended, []);
    apply(grant());
    await check();
    await check();
    assert.equal(ended, [{ group: 1, user: 'bob', token: undefined, hasOtherToken: false }]);
    assert.is(changes(), 2, 'once at the start, once for the grant');
  }));

test("leases stay when their holder's grant has only not reached this node yet", () =>
  withHolder(async ({ apply, check, ended }) => {
    apply(grant());
    await check(grant('consume'));
    assert.equal(ended, []);
  }));

test('while the catalog is unavailable no lease ends, and the node checks again', () =>
  withHolder(async ({ apply, check, ended }) => {
    apply(grant());
    await check(new BrokerError('catalog_unavailable'));
    assert.equal(ended, []);
    await check();
    assert.is(ended.length, 1);
  }));

test.run();
