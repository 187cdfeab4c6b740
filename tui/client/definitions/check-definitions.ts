// Checks definitions that a person wrote, and converts their values to the form of the REST API.

import { permissions } from '../../../proto/access-table.ts';
import { type OptionSpec, unsetWord, withoutPercentSign } from '../../../proto/option-spec.ts';
import { type Labels, mergeLabels, rateOptions } from '../../../proto/options.ts';
import { uniqueJobsProblem } from '../../../proto/shared/check-dedup-options.ts';
import { retryContradiction } from '../../../proto/shared/check-retry-options.ts';
import { isJsonContent } from '../../../proto/shared/text/json/json-scan.ts';
import { parseRate, rateRule } from '../../../proto/shared/text/parse-rate.ts';
import { parseByteSize } from '../../../proto/shared/text/parse-size.ts';
import { parseStartPosition, startRule } from '../../../proto/shared/text/parse-start-position.ts';
import { parseDurationMs } from '../../../proto/shared/text/parse-time.ts';
import { grantPatternProblem } from '../../../proto/shared/text/topics/grant-address-pattern.ts';
import { filtersProblem } from '../../../proto/shared/text/topics/subscription-filters.ts';
import { webhookHeadersProblem } from '../../../proto/shared/text/webhook-headers.ts';
import type { Issue } from '../chasqui-error.ts';
import {
  type DefinitionField,
  type DefinitionFields,
  type DefinitionItem,
  type DefinitionKind,
  type DefinitionSet,
  entriesOf,
  fieldsOf,
  filterField,
  isInEffect,
  keyOf,
  kinds,
  mayContainSecret,
  messageFields,
  nameOf,
  storedFilter,
  unsetValue,
} from './definition-schema.ts';
import { canonicalMessage, isExactJson } from './normalize-schedule-message.ts';

export interface CheckedDefinitions {
  /** The valid part of the input. Durations are milliseconds, and sizes are bytes. */
  readonly definitions: DefinitionSet;
  /** The mistakes, as sentences. Each `path` is a JSON pointer into the input. */
  readonly issues: readonly Issue[];
}

type Report = (path: string, message: string) => void;

export const isMapping = (value: unknown): value is DefinitionItem =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Checks parsed YAML or JSON. Durations and sizes may have units, such as `30s` and `1GiB`. */
export function checkDefinitions(input: unknown): CheckedDefinitions {
  const issues: Issue[] = [];
  const report: Report = (path, message) => void issues.push({ path, message });
  const sections = kinds.map((kind) => `${kind}s`);
  const definitions: Record<string, DefinitionItem[]> = {};
  if (!isMapping(input)) {
    report('', `Definitions are a mapping with some of these lists: ${sections.join(', ')}.`);
  }
  for (const [section, list] of Object.entries(isMapping(input) ? input : {})) {
    const kind = kinds[sections.indexOf(section)];
    if (kind === undefined) {
      report(`/${section}`, unknownName(section, 'section', sections));
    } else if (Array.isArray(list)) {
      definitions[section] = checkList(kind, list, report);
    } else if (list !== undefined) {
      report(`/${section}`, `${section} must be a list. Write [] for an empty one.`);
    }
  }
  return { definitions, issues };
}

function checkList(
  kind: DefinitionKind,
  list: readonly unknown[],
  report: Report,
): DefinitionItem[] {
  const items = new Map<string, DefinitionItem>();
  for (const [index, given] of list.entries()) {
    let isValid = true;
    const reportHere: Report = (field, message) => {
      isValid = false;
      report(`/${kind}s/${index}${field && `/${field}`}`, message);
    };
    if (!isMapping(given)) {
      reportHere('', `A ${kind} is a mapping of fields, such as "${entriesOf(kind)[0]![0]}: …".`);
      continue;
    }
    const item = readFields(fieldsOf[kind], kind, given, reportHere);
    if (isValid) {
      checkTogether(kind, item, reportHere);
    }
    if (isValid && items.has(keyOf(kind, item))) {
      reportHere('', `The ${kind} ${nameOf(kind, item)} is defined twice.`);
    }
    if (isValid) {
      items.set(keyOf(kind, item), item);
    }
  }
  return [...items.values()];
}

function readFields(
  table: DefinitionFields,
  noun: string,
  given: DefinitionItem,
  report: Report,
): Record<string, unknown> {
  const fields = new Map(Object.entries(table));
  const item: Record<string, unknown> = {};
  for (const [name, written] of Object.entries(given).filter(([, value]) => value !== undefined)) {
    const field = fields.get(name);
    const { value, rule } = field ? parseFieldValue(field, written) : {};
    if (field === undefined) {
      report(name, unknownName(name, `field of a ${noun}`, [...fields.keys()]));
    } else if (value === undefined) {
      const actual = isShown(name, field) ? `, not ${quote(written)}` : '';
      report(name, `${name} must be ${rule}${actual}.`);
    } else {
      item[name] = value;
    }
  }
  for (const [name, { required }] of fields) {
    if (required && given[name] === undefined) {
      report('', `This ${noun} has no ${name}.`);
    }
  }
  return item;
}

/** Reports the options that are set without another option that they need. */
function checkNeeds(kind: DefinitionKind, item: Record<string, unknown>, report: Report): void {
  for (const [name, field] of entriesOf(kind)) {
    const isSet = name in item && item[name] !== unsetValue(field);
    if (isSet && !isInEffect(field, item)) {
      report(name, `${name} needs ${field.needs!.join(' or ')}.`);
    }
  }

  const dedupError = uniqueJobsProblem(item);
  if (dedupError) {
    report('', dedupError);
  }
}

/** Applies the rules that concern several fields, or that the option tables cannot express. */
function checkTogether(kind: DefinitionKind, item: Record<string, unknown>, report: Report): void {
  checkNeeds(kind, item, report);
  if (kind === 'subscription') {
    checkFilters(item, report);
  }
  if (item.labels) {
    item.labels = mergeLabels(item.labels as Labels);
  }
  for (const name of rateOptions) {
    if (item[name] === '0') {
      item[name] = '';
    }
    if (item[name] && parseRate(String(item[name])) === undefined) {
      report(name, `${name} must be ${rateRule}, not ${quote(item[name])}.`);
    }
  }
  const headersProblem = webhookHeadersProblem(item.webhookHeaders as Record<string, string>);
  if (headersProblem) {
    report('webhookHeaders', `webhookHeaders ${headersProblem}.`);
  }
  if (item.private && item.shared) {
    report('shared', 'shared and private exclude each other. Turn on only one.');
  }
  const contradiction = retryContradiction(item);
  if (contradiction !== undefined) {
    report('', contradiction);
  }
  const problem = kind === 'grant' && grantPatternProblem(String(item.pattern));
  if (problem) {
    report('pattern', problem);
  }
  if (kind === 'schedule') {
    checkSchedule(item, report);
  }
}

function checkFilters(item: Record<string, unknown>, report: Report): void {
  if (typeof item.filter === 'string') {
    item.filter = storedFilter(item.filter);
  }
  if (Array.isArray(item.filters)) {
    item.filters = [...new Set(item.filters.map(storedFilter))];
  }
  const problem = filtersProblem(item);
  if (problem !== undefined) {
    report(item.filters ? 'filters' : '', problem);
  }
}

function checkSchedule(item: Record<string, unknown>, report: Report): void {
  if (Boolean(item.cron) === Boolean(item.everyMs)) {
    report('', 'A schedule needs either cron or everyMs.');
  }
  if (item.timezone === 'UTC') {
    item.timezone = '';
  }
  const given = item.message as DefinitionItem;
  const inMessage: Report = (field, sentence) => report(`message${field && `/${field}`}`, sentence);
  const message = readFields(messageFields, 'message', given, inMessage);
  const { payload, payloadBase64, contentType } = message;
  if ((given.payload === undefined) === (given.payloadBase64 === undefined)) {
    inMessage('', 'A message needs either payload or payloadBase64.');
  } else if (
    payload !== undefined &&
    typeof payload !== 'string' &&
    contentType &&
    !isJsonContent(String(contentType))
  ) {
    inMessage('payload', `A payload of the type ${contentType} must be text in quotes.`);
  } else if (payload !== undefined || payloadBase64 !== undefined) {
    item.message = canonicalMessage(message);
  }
}

const booleans = new Map<unknown, boolean>(
  [true, 'yes', false, 'no'].map((word, index) => [word, index < 2]),
);

const digits = (typed: string) => (/^\d+$/.test(typed) ? Number(typed) : undefined);
const numberTypes = {
  integer: { parse: digits, unit: '' },
  size: { parse: parseByteSize, unit: ' bytes, or a size such as 64MiB' },
  duration: {
    parse: (typed: string) => digits(typed) ?? parseDurationMs(typed),
    unit: ' milliseconds, or a time such as 30s',
  },
};

/**
 * Checks and converts the value of a field. `value` is undefined if it is invalid. `rule` describes
 * a valid one.
 */
export function parseFieldValue(
  field: DefinitionField,
  given: unknown,
): { value: unknown; rule: string } {
  const check = (isValid: boolean, rule: string, value = given) => ({
    value: isValid ? value : undefined,
    rule,
  });
  switch (field.type) {
    case 'text': {
      // YAML reads the rate 0 as a number.
      if (given === 0 && field.placeholder === 'rate') {
        return check(true, rateRule, '0');
      }
      if (typeof given !== 'string') {
        return check(false, 'text in quotes');
      }
      const [pattern, rule] = field.form ?? ['', `at most ${field.max} characters long`];
      return check([...given].length <= field.max && new RegExp(pattern).test(given), rule);
    }
    case 'choice':
      return check(field.choices.includes(given as string), field.choices.join(' or '));
    case 'boolean':
      return { value: booleans.get(given), rule: 'true or false' };
    case 'rights': {
      const known = permissions.filter(
        (permission) => Array.isArray(given) && given.includes(permission),
      );
      const isValid = known.length > 0 && known.length === (given as unknown[]).length;
      return check(isValid, `a list with some of ${permissions.join(', ')}`, known);
    }
    case 'filters':
      return readFilters(given);
    case 'start':
      return check(
        typeof given === 'string' && parseStartPosition(given, Date.now()) !== undefined,
        startRule,
      );
    case 'headers': {
      if (given === 'none' && field.secret) {
        return check(true, 'none', {});
      }
      const isValid =
        isMapping(given) && Object.values(given).every((one) => typeof one === 'string');
      return check(isValid, 'a mapping of names to texts. Put numbers in quotes');
    }
    case 'message':
      return check(isMapping(given), 'a mapping with a payload');
    case 'json':
      return check(
        isExactJson(given),
        'JSON with numbers below 2^53. Put a longer number in quotes, or use payloadBase64',
      );
    default:
      return readNumber(field, given);
  }
}

function readFilters(given: unknown): { value: unknown; rule: string } {
  const parsed = Array.isArray(given) ? given.map((one) => parseFieldValue(filterField, one)) : [];
  const wrong = parsed.findIndex(({ value }) => value === undefined);
  if (wrong >= 0) {
    return { value: undefined, rule: `a list whose entry ${wrong + 1} is ${parsed[wrong]!.rule}` };
  }
  return { value: parsed.length > 0 ? given : undefined, rule: 'a list of filters' };
}

type NumberField = Extract<OptionSpec, { type: keyof typeof numberTypes }>;

function readNumber(field: NumberField, given: unknown): { value: unknown; rule: string } {
  const { parse, unit } = numberTypes[field.type];
  const rule = `a whole number from ${field.min} to ${field.max}${unit}`;
  if (field.unset !== undefined && (given === unsetWord || given === field.unset)) {
    return { value: field.unset, rule };
  }

  const number = (
    typeof given === 'string' ? parse(withoutPercentSign(field, given)) : given
  ) as number;
  const isValid = Number.isInteger(number) && number >= field.min && number <= field.max;
  return { value: isValid ? number : undefined, rule };
}

/** Whether an error may repeat the field's value. Payloads and headers can contain secrets too. */
const isShown = (name: string, field: DefinitionField) =>
  !mayContainSecret(name, field) && field.type !== 'json' && field.type !== 'headers';

function quote(value: unknown): string {
  if (value === null) {
    return 'empty';
  }
  if (typeof value === 'object') {
    return Array.isArray(value) ? 'this list' : 'a mapping';
  }
  const text = typeof value === 'string' ? JSON.stringify(value) : String(value);
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}

/**
 * The sentence for an unknown name. It suggests a near match, such as `leaseMs` for `lease` or
 * `maxBytes` for `max-bytes`.
 */
function unknownName(name: string, what: string, known: readonly string[]): string {
  const stem = (word: string) => word.toLowerCase().replace(/[-_\s]|m?s$/g, '');
  const meant = known.find((each) => stem(each) === stem(name));
  return `${quote(name)} is not a ${what}. ${meant ? `Write ${meant}.` : `Use ${known.join(', ')}.`}`;
}
