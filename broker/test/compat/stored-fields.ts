// Checks that a released feature level gains no stored field and no option. Its release would erase
// them.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import protobuf from 'protobufjs';
import type { OptionTable } from '../../../proto/option-spec.ts';

/** A field or enum value of log.proto, an option, or one choice of an option. */
export interface StoredField {
  /**
   * Its line in `released-levels.json`, such as `Message.key = 5: string` or
   * `group option ordered: key`.
   */
  readonly id: string;
  /** The names under which docs/internals/format.md may describe it. */
  readonly names: readonly string[];
  /** The feature level that its comment or its row states. */
  readonly level: number | undefined;
  /** How to state its level. Absent for a choice, which cannot state one. */
  readonly howToMark?: (level: number) => string;
}

export interface StoredFormat {
  readonly fields: readonly StoredField[];
  /** The ids of the fields of each released feature level. */
  readonly released: Readonly<Record<string, readonly string[]>>;
  readonly supportedLevel: number;
  /** The text of docs/internals/format.md. */
  readonly page: string;
}

/** Loads the tables of options from a compiled tree: this one, or that of a release. */
export async function loadOptionTables(dist: string): Promise<Record<string, OptionTable>> {
  const load = (name: string) => import(pathToFileURL(join(dist, 'proto', `${name}.js`)).href);
  const options = await load('options');
  const quotas = await load('quotas');
  return {
    group: options.groupOptions,
    topic: options.newTopicOptions,
    message: {
      ...options.messageOptions,
      ...options.queueMessageOptions,
      ...options.topicMessageOptions,
    },
    schedule: (await load('schedule-options')).scheduleOptions,
    quota: quotas.quotaSettings ?? quotas.quotaOptions,
  };
}

export function fieldsOfOptions(tables: Readonly<Record<string, OptionTable>>): StoredField[] {
  return Object.entries(tables).flatMap(([table, rows]) =>
    Object.entries(rows).flatMap(([name, row]): StoredField[] => {
      const id = `${table} option ${name}`;
      const names = [name, name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)];
      const choices = row.type === 'choice' ? row.choices : [];
      return [
        { id, names, level: row.level, howToMark: (level) => `Give its row \`level: ${level}\`.` },
        ...choices.map((choice) => ({ id: `${id}: ${choice}`, names: [choice], level: undefined })),
      ];
    }),
  );
}

/** Lists the fields and enum values in the text of log.proto. */
export function fieldsOfProto(source: string): StoredField[] {
  const howToMark = (level: number) =>
    `End its line in log.proto with the comment "feature level ${level}".`;
  return typesIn(protobuf.parse(source, { keepCase: true }).root).flatMap((type) => {
    const body = source.slice(
      source.search(new RegExp(`^ *(?:message|enum) ${type.name}\\b`, 'm')),
    );
    const fieldOf = (name: string, number: number, typeText: string): StoredField => {
      const line = new RegExp(`\\b${name} *= *${number}\\b.*`).exec(body)![0];
      const level = Number(/.*feature level (\d+)/i.exec(line)?.[1]) || undefined;
      const names = [name, ...(/^[A-Z]/.test(typeText) ? [typeText] : [])];
      return { id: `${type.name}.${name} = ${number}: ${typeText}`, names, level, howToMark };
    };
    if (type instanceof protobuf.Enum) {
      return Object.entries(type.values).map(([name, number]) =>
        fieldOf(name, number, 'enum value'),
      );
    }
    return type.fieldsArray.map((field) =>
      fieldOf(field.name, field.id, `${field.repeated ? 'repeated ' : ''}${field.type}`),
    );
  });
}

function typesIn({ nestedArray }: protobuf.NamespaceBase): (protobuf.Type | protobuf.Enum)[] {
  return nestedArray.flatMap((nested) => [
    ...(nested instanceof protobuf.Type || nested instanceof protobuf.Enum ? [nested] : []),
    ...(nested instanceof protobuf.Namespace ? typesIn(nested) : []),
  ]);
}

/**
 * Returns one sentence, with its remedy, for each field that breaks the rules of
 * docs/internals/format.md.
 */
export function formatViolations({
  fields,
  released,
  supportedLevel,
  page,
}: StoredFormat): string[] {
  const releasedIds = new Set(Object.values(released).flat());
  const currentIds = new Set(fields.map(({ id }) => id));
  const lastReleased = Math.max(...Object.keys(released).map(Number));
  const level = Math.max(supportedLevel, lastReleased + 1);
  const heading = `Feature level ${level}`;
  const section = page.split(/^## /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const remediesFor = (field: StoredField): string[] => {
    const isDescribed = field.names.some((name) => new RegExp(`\\b${name}\\b`).test(section));
    const remedies = [
      level > supportedLevel && `Raise supportedFeatureLevel to ${level}.`,
      field.level !== level && field.howToMark?.(level),
      !isDescribed && `Describe it under "${heading}" in docs/internals/format.md.`,
    ];
    return remedies.filter((remedy) => typeof remedy === 'string');
  };
  const added = fields.flatMap((field) => {
    const remedies = releasedIds.has(field.id) ? [] : remediesFor(field);
    const violation = `${field.id} is new. Levels up to ${lastReleased} are released, so it belongs to level ${level}.`;
    return remedies.length === 0 ? [] : [[violation, ...remedies].join(' ')];
  });
  const gone = [...releasedIds].filter((id) => !currentIds.has(id));
  return [
    ...added,
    ...gone.map((id) => `${id} is released, and stores may hold it. Restore it unchanged.`),
  ];
}
