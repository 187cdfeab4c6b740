// The start and the culprit of a listed finding. They come from the leaders' reports and the
// incident records, so a list of incidents reads no more than a list of causes.

import type { AffectedGroup, BrokerCause } from '../../../proto/http/broker-causes.ts';
import { generalAdvice } from '../../../proto/shared/diagnosis/advice.ts';
import { type CauseEffect, effects } from '../../../proto/shared/diagnosis/cause-harm-ranking.ts';
import { culpritsIn } from '../../../proto/shared/diagnosis/comparison/wait-findings.ts';
import {
  effectOf,
  findingSummaryOf,
  queueRowOf,
  type Reason,
  shortSentenceOf,
} from '../../../proto/shared/diagnosis/groups/verdict.ts';
import type { FindingMetadata } from '../../../proto/shared/diagnosis/incidents/incident-grouping.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { isAllowed } from '../../core/catalog/access/resource-access.ts';
import {
  culpritText,
  failureCauseText,
  publicCauseText,
  standsAlone,
} from '../../core/diagnosis/incidents/incident-view.ts';
import { type Findings, findingsIn } from '../../core/diagnosis/incidents/merge-stored-findings.ts';
import { openIncidentsIn } from '../../core/diagnosis/incidents/stored-baseline-stats.ts';
import { apparentStart, gapMsMax } from '../../core/diagnosis/incidents/symptom-starts.ts';
import type { StoredIncident } from '../../core/groups/incident-records.ts';
import type { ErrorCount } from '../../runtime/diagnosis/error-count-types.ts';
import type { LeaderSurvey } from '../lists/leader-survey.ts';
import { coversFailure, type JudgedGroup } from './add-findings-to-verdict.ts';
import { retainedIncidents } from './list-incidents.ts';

/** Describes the findings of one queue or subscription. */
export class GroupAnnotations {
  readonly #survey: LeaderSurvey;
  readonly #judged: JudgedGroup;
  readonly #records: readonly StoredIncident[];
  /** Whether the caller may browse the messages. Only then do the annotations name culprits. */
  readonly #mayRead: boolean;
  readonly #failures: NonNullable<Findings['causes']>;
  readonly #datedErrors: readonly ErrorCount[];

  constructor(survey: LeaderSurvey, actor: Actor, judged: JudgedGroup) {
    const { record, parts, reasons } = judged;
    this.#survey = survey;
    this.#judged = judged;
    this.#mayRead = isAllowed(survey.catalog.state, actor, 'browse', record);

    const ended = parts.flatMap(({ endedFailure }) => endedFailure ?? []);
    const lasting = ended.filter((one) => reasons.some((reason) => coversFailure(one, reason)));
    this.#records = retainedIncidents(survey.catalog, [...openIncidentsIn(parts), ...lasting]);

    const recorded = this.#findingsIn(this.#recordOf('failing'));
    this.#failures = [...reasons, recorded].flatMap((found) => found?.causes ?? []);

    const counts = parts.flatMap(({ errors }) => errors?.counts ?? []);
    this.#datedErrors = counts.filter(({ firstAt }) => firstAt !== undefined);
  }

  of({ problem }: AffectedGroup, cause: BrokerCause): FindingMetadata {
    const { record, parts, reasons } = this.#judged;
    const reason = reasons.find((one) => one.cause === problem);
    if (cause.kind === 'error' || reason === undefined) {
      return this.#ofError(cause);
    }

    const effect = effectOf(reason);
    return {
      effect,
      since: this.#startOf(effect) ?? apparentStart(reason, this.#survey.health(record, parts)),
      short: shortSentenceOf(reason),
      advice: generalAdvice(reason.cause, reason.facts).text,
      ...(effects[effect].scope === 'backlog'
        ? this.#ofBacklog(reason)
        : { summary: findingSummaryOf(reason) }),
    };
  }

  #recordOf(effect: CauseEffect): StoredIncident | undefined {
    return this.#records.find(({ kind }) => kind === effects[effect].record);
  }

  #findingsIn(record: StoredIncident | undefined): Findings | undefined {
    return this.#mayRead ? findingsIn(record) : undefined;
  }

  #startOf(effect: CauseEffect): number | undefined {
    const record = this.#recordOf(effect);
    const starts = this.#judged.parts.flatMap(({ effectStarts = [] }) => effectStarts);
    return (record ?? starts.find((start) => start.effect === effect))?.since;
  }

  #ofError({ id, kind, title }: BrokerCause): FindingMetadata {
    const failure = this.#failures.find((one) => one.id === id);
    const summary = failure ? failureCauseText({ ...failure, error: title }) : title;

    // An error that has come to a queue which was already failing has its own start.
    const dates = this.#datedErrors.filter((count) => count.id === id);
    const firstAt = dates.length > 0 ? Math.min(...dates.map((one) => one.firstAt!)) : undefined;
    const recordedAt = this.#recordOf('failing')?.since ?? -Infinity;
    const isLater = firstAt !== undefined && firstAt > recordedAt + gapMsMax;

    const since = isLater ? firstAt : this.#startOf('failing');
    return { effect: 'failing', since, summary: kind === 'error' ? summary : undefined };
  }

  #ofBacklog(reason: Reason): Pick<FindingMetadata, 'summary' | 'culprit'> {
    if (queueRowOf(reason.cause)?.role === 'overflow') {
      // The wait that fills the queue may be too short to be trouble by itself.
      const wait = this.#judged.reasons.find((one) => effectOf(one) === 'late');
      return { summary: findingSummaryOf(wait ?? reason) };
    }

    const live = findingSummaryOf(reason);
    const stored = this.#recordOf('late');
    if (stored === undefined) {
      return { summary: live };
    }

    // A record names its longest-lasting cause, which may have been repaired since.
    const record = { ...stored, problem: reason.cause === 'falling_behind' ? '' : reason.cause };
    const isExplained = standsAlone(record) && reason.facts.leased === undefined;
    const found = isExplained ? undefined : this.#findingsIn(record);
    const culprit = found && culpritKey(found);
    const named = found && (culprit || !live) && culpritText(record, found);
    return { summary: named || live || publicCauseText(record), culprit };
  }
}

/** A key that is equal for findings with the same culprits. Undefined if they name none. */
function culpritKey(found: Findings): string | undefined {
  const searches = culpritsIn([found]).map(({ kind, search }) => `${kind} ${search}`);
  const workers = (found.findings ?? []).flatMap((finding) => finding.workers ?? []);
  const names = searches.length > 0 ? searches : workers;
  return names.length > 0 ? JSON.stringify(names.sort()) : undefined;
}
