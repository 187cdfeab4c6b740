import { setImmediate as nextTurn } from 'node:timers/promises';
import { nameMatcher } from '../../../proto/name-matcher.ts';
import { isShownTo } from '../../core/catalog/allowed.ts';
import type { CatalogFold } from '../../core/catalog/catalog-fold.ts';
import type { GroupRecord } from '../../core/catalog/catalog-record.ts';
import type { Actor } from '../../core/catalog/may.ts';
import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import type { QueuePartition } from '../../core/partition/queue-partition.ts';
import type { QueueRunner } from '../partition/partition-runner.ts';
import { consumerNames } from './partition-counts.ts';
import type { RankedQueue } from './partition-query.ts';
import { isBefore, Nearest } from './rank-queues.ts';

export interface QueueMetricsQuery {
  /** The caller of `/metrics`. Undefined without a token. */
  readonly caller?: Actor | undefined;
  /** A `nameMatcher` pattern for names that are always included. */
  readonly match?: string | undefined;
}

/** A sum over the queues and subscriptions that the caller may not see. */
export interface HiddenSum {
  ready: number;
  leased: number;
  scheduled: number;
  dead: number;
  /** The distinct pairs of group and consumer. */
  readonly consumers: Set<string>;
}

export interface ChosenGroups {
  readonly records: readonly GroupRecord[];
  readonly hidden: HiddenSum;
}

/** Limits the unconsumed groups, and the matching ones, that are included besides the busiest. */
const extraMax = 500;

/** The number of groups examined before other work may run. */
const sliceSize = 1_000;

const anyone: Actor = { user: '', admin: false };

interface ChoiceOptions extends QueueMetricsQuery {
  readonly max: number;
  readonly now: number;
}

/**
 * Chooses the queues and subscriptions that get metrics of their own: the `max` busiest, those with waiting messages and no
 * consumers, and those that match. One pass over all groups, in slices.
 */
export async function chooseGroups(
  runners: readonly QueueRunner[],
  catalog: CatalogFold,
  options: ChoiceOptions,
): Promise<ChosenGroups> {
  const choice = new Choice(catalog, options);
  let looked = 0;
  for (const runner of runners) {
    for (const group of runner.log.fold.groups.values()) {
      looked += 1;
      if (looked % sliceSize === 0) await nextTurn();
      // Another node leads the partition by now.
      if (runner.machine === undefined) break;
      choice.look(runner.machine, group);
    }
  }
  return choice.take();
}

interface Load {
  readonly record: GroupRecord;
  perSecond: number;
  ready: number;
  consumers: number;
}

class Choice {
  readonly #catalog: CatalogFold;
  readonly #now: number;
  readonly #isShown: (record: GroupRecord) => boolean;
  readonly #matches: (name: string) => boolean;
  readonly #busiest: Nearest;
  readonly #unconsumed = new Nearest(extraMax, isHigher);
  readonly #matching = new Nearest(extraMax, isHigher);
  /** The load of each subscription by id, summed over its partitions. */
  readonly #subscriptions = new Map<number, Load>();
  readonly #hidden: HiddenSum = { ready: 0, leased: 0, scheduled: 0, dead: 0, consumers: new Set() };

  constructor(catalog: CatalogFold, { max, now, caller = anyone, match }: ChoiceOptions) {
    this.#catalog = catalog;
    this.#now = now;
    const isOpen = isShownTo(catalog, anyone);
    const isShownToCaller = isShownTo(catalog, caller);
    this.#isShown = (record) => isOpen(record) || isShownToCaller(record);
    this.#matches = (match === undefined ? undefined : nameMatcher(match)) ?? (() => false);
    this.#busiest = new Nearest(max, isHigher);
  }

  look(machine: QueuePartition, group: DeliveryGroup): void {
    const record = this.#catalog.groupById(group.id);
    if (record === undefined) return;
    const dispatcher = machine.dispatcher(group.id);
    const consumers = dispatcher === undefined ? [] : consumerNames(dispatcher);
    const leased = dispatcher?.leases.size ?? 0;
    const ready = group.live - group.scheduled.count - leased;
    if (!this.#isShown(record)) {
      this.#hide(group, ready, leased, consumers);
      return;
    }
    const { inPerSecond, outPerSecond } = machine.rates(group.id, this.#now);
    const load = { record, perSecond: inPerSecond + outPerSecond, ready, consumers: consumers.length };
    if (record.kind === 'queue') this.#rank(load);
    else this.#addPart(load);
  }

  take(): ChosenGroups {
    for (const load of this.#subscriptions.values()) this.#rank(load);
    const chosen = [this.#busiest, this.#unconsumed, this.#matching].flatMap((ranked) => ranked.all());
    const ids = new Set(chosen.map(({ id }) => id));
    return { records: [...ids].flatMap((id) => this.#catalog.groupById(id) ?? []), hidden: this.#hidden };
  }

  #rank({ record: { id, name }, perSecond, ready, consumers }: Load): void {
    this.#busiest.offer({ id, name, value: perSecond });
    if (ready > 0 && consumers === 0) this.#unconsumed.offer({ id, name, value: ready });
    if (this.#matches(name)) this.#matching.offer({ id, name, value: perSecond });
  }

  #addPart(part: Load): void {
    const load = this.#subscriptions.get(part.record.id);
    if (load === undefined) {
      this.#subscriptions.set(part.record.id, part);
      return;
    }
    load.perSecond += part.perSecond;
    load.ready += part.ready;
    load.consumers += part.consumers;
  }

  #hide({ id, scheduled, dead }: DeliveryGroup, ready: number, leased: number, consumers: readonly string[]): void {
    const hidden = this.#hidden;
    hidden.ready += ready;
    hidden.leased += leased;
    hidden.scheduled += scheduled.count;
    hidden.dead += dead.count;
    for (const consumer of consumers) hidden.consumers.add(`${id} ${consumer}`);
  }
}

const isHigher = (a: RankedQueue, b: RankedQueue): boolean => isBefore(a, b, 'desc');
