import * as assert from 'uvu/assert';
import { testUnless } from '../rig/test-unless.ts';
import { outputOf, provision } from './follow-guide.ts';
import { missingServers, withServers } from './with-servers.ts';
import { renewExpiredCertificates, replaceAuthority } from './year/certificate-events.ts';
import { Ledger } from './year/ledger.ts';
import { checkChangesNothing } from './year/listed-servers.ts';
import {
  addSetting,
  finalize,
  interruptUpgrade,
  readUnitsAndSettings,
  reinstallZooKeeper,
  rollBack,
  setUpOldRelease,
  takeOverServers,
  upgrade,
} from './year/release-events.ts';
import {
  backUp,
  changeAddresses,
  restoreOntoNewServers,
  runWithServerDown,
} from './year/server-events.ts';
import type { Year } from './year/year.ts';

const test = testUnless(missingServers());

/** Runs an event. Afterwards, the ledger must hold, and a plain run must change nothing. */
async function liveThrough(year: Year, event: (year: Year) => Promise<unknown>): Promise<void> {
  const { laptop, ledger } = year;
  const startedAt = performance.now();
  await event(year);

  const runPlainly = async () => {
    const output = await outputOf(laptop.shell, provision);
    assert.not.match(output, /installing|starting|updating|saved/, output);
  };
  await checkChangesNothing(laptop, () => ledger.sendDuring(runPlainly));
  await ledger.check();
  console.log(`${event.name}: ${Math.round((performance.now() - startedAt) / 1000)} s`);
}

test('servers of the previous release live through a year of upgrades, certificates and losses, and keep every message', () =>
  withServers(['prepared', 'prepared', 'prepared'], async (laptop) => {
    await setUpOldRelease(laptop);
    const year = { laptop, ledger: await Ledger.open(laptop) };

    await liveThrough(year, takeOverServers);

    const oldFiles = await readUnitsAndSettings(laptop);
    const goBack = () => rollBack(year, oldFiles);
    await liveThrough(year, upgrade);
    await liveThrough(year, addSetting);
    await liveThrough(year, goBack);
    await liveThrough(year, interruptUpgrade);
    await liveThrough(year, finalize);
    await liveThrough(year, reinstallZooKeeper);

    await liveThrough(year, changeAddresses);
    await liveThrough(year, renewExpiredCertificates);
    await liveThrough(year, replaceAuthority);
    await liveThrough(year, runWithServerDown);

    await liveThrough(year, backUp);
    await liveThrough(year, restoreOntoNewServers);
  }));

test.run();
