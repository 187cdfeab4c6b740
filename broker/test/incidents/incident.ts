// The checks of each row: the cause is named, nothing innocent is accused, the commands that stand
// on their own line do no harm, the printed advice repairs the incident, and the broker keeps it.

import * as assert from 'uvu/assert';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { type ExpectedRecord, expectEnded, expectRecorded } from './incident-record.ts';
import { expectNoHarm, type WithTwin } from './no-harm.ts';
import { Printed, type } from './on-call.ts';
import { askAt, bystander, type Scene } from './scene.ts';

/** An incident that has begun. */
export interface Staged {
  /**
   * One pattern for each paragraph that `chasqui why --by-cause` must print, in their order. Any
   * other paragraph is an accusation.
   */
  readonly causes: readonly RegExp[];
  /** The nodes that must each give this diagnosis. Default: all. */
  readonly askedNodes?: readonly string[];
  /** Whether the incident stops the healthy queue too. */
  readonly hitsBystander?: boolean;
  /** The record that the incident must leave. The repair waits until the broker has made it. */
  readonly past?: ExpectedRecord;
  /** Repairs the incident. It does only what the printed text tells it to. */
  repair(why: Printed): Promise<void>;
}

export interface Incident<Given extends readonly unknown[] = []> {
  readonly name: string;
  stage(scene: Scene, ...given: Given): Promise<Staged>;
}

export const noProblem = /^No problem found\.$/;

/** Fails unless the text has exactly these paragraphs. */
export function expectParagraphs(printed: Printed, wanted: readonly RegExp[]): void {
  const { paragraphs } = printed;
  assert.is(
    paragraphs.length,
    wanted.length,
    `something innocent is accused, or a cause is missing:\n${printed.text}`,
  );
  for (const [index, pattern] of wanted.entries()) {
    paragraphs[index]!.says(pattern);
  }
}

/**
 * Asks `chasqui why` until it prints each of the paragraphs, and then fails if it prints another
 * one. A cluster gets time to settle, because its passing troubles are real: an election, or a node
 * that stalls on a busy machine.
 */
export async function expectWhy(
  wanted: readonly RegExp[],
  isCluster = false,
  ask = () => type('why', '--by-cause'),
): Promise<Printed> {
  let why = new Printed('');
  const namesAll = async () => {
    why = await ask();
    if (isCluster) {
      expectParagraphs(why, wanted);
    }
    return wanted.every((pattern) => why.paragraphs.some(({ text }) => pattern.test(text)));
  };
  const options = { ...(isCluster && slowly), seen: () => why.text };
  await waitUntil(`chasqui why says ${wanted.join(' and ')}`, namesAll, options);
  expectParagraphs(why, wanted);
  return why;
}

/** The paragraph of an error that has no message left. It stays for a minute after a repair. */
const fadingError = /^.*: [\d,]+ queues? \(cause \w+\)\n +queue \S+: Recent attempts failed\./;

/** The text of `chasqui why` without its fading errors. That saves each row a minute of waiting. */
export async function whyAfterRepair(): Promise<Printed> {
  const { paragraphs } = await type('why', '--by-cause');
  const lasting = paragraphs.map(({ text }) => text).filter((text) => !fadingError.test(text));
  return new Printed(lasting.join('\n') || 'No problem found.');
}

/**
 * `withTwin` stages the same incident on a second broker. A row needs it if a bare command changes
 * something.
 */
export async function checkIncident(
  scene: Scene,
  staged: Staged,
  withTwin?: WithTwin,
): Promise<void> {
  const { causes, askedNodes = scene.access.nodes, hitsBystander, past } = staged;
  const isCluster = scene.access.nodes.length > 1;
  let why = new Printed('');
  for (const node of askedNodes) {
    askAt(node);
    why = await expectWhy(causes, isCluster);
    if (!hitsBystander) {
      assert.not.match(why.text, bystander);
      assert.not.match((await type('why')).text, bystander);
    }
  }
  if (past) {
    await expectRecorded(past);
  }
  await expectNoHarm(scene, why, withTwin);
  await staged.repair(why);
  await scene.sendThroughBystander();
  for (const node of scene.access.nodes) {
    askAt(node);
    await expectWhy([noProblem], isCluster, whyAfterRepair);
  }
  for (const { name } of (await scene.client.queues.list({ limit: 500 })).queues) {
    await scene.allDone(name);
  }
  if (past) {
    await expectEnded(past);
  }
}
