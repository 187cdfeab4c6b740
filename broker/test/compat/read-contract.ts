import { errorCatalogue } from '../../../proto/error-catalogue.ts';
import { connectionOptions, outputOptions } from '../../../tui/commands/common-options.ts';
import { exitCodes } from '../../../tui/commands/exit-codes.ts';
import type { Argument, Option } from '../../../tui/commands/option.ts';
import { loadCommands } from '../../../tui/commands/registry.ts';
import { variableName } from '../../../tui/commands/serve/env-and-config-file.ts';
import { nodeOptions } from '../../../tui/commands/serve/node-options.ts';
import { optionName } from '../../../tui/text/format-option-values.ts';
import { nodeMetricTable, queueMetricTable } from '../../metrics/metric-table.ts';
import { withHttpEdge } from '../rig/http/with-http-edge.ts';
import { describeRest, type OpenApiDocument } from './describe-rest.ts';

/**
 * Everything that programs, scripts and operators can name, as plain data: the form of
 * `contract.json`.
 */
export async function readContract(): Promise<Record<string, unknown>> {
  const commands = await loadCommands();
  return {
    rest: await readRest(),
    commands: Object.fromEntries(
      commands.map(({ name, arguments: args, options }) => [
        name,
        { arguments: mapValues(args, describeArgument), options: describeOptions(options) },
      ]),
    ),
    commonOptions: describeOptions({ ...outputOptions, ...connectionOptions }),
    exitCodes: Object.keys(exitCodes),
    settings: Object.keys(nodeOptions).map(variableName),
    metrics: mapValues({ ...nodeMetricTable, ...queueMetricTable }, ({ type, ...more }) => ({
      type,
      labels: 'labels' in more ? more.labels : [],
    })),
    errors: mapValues(errorCatalogue, ({ status }) => status),
  };
}

async function readRest(): Promise<unknown> {
  let rest: unknown;
  await withHttpEdge({}, async ({ call }) => {
    rest = describeRest(
      (await call('GET', '/openapi.json', { token: null })).body as OpenApiDocument,
    );
  });
  return rest;
}

const describeArgument = ({ arity, choices = [] }: Argument<unknown>) => ({ arity, choices });

function describeOptions(
  options: Readonly<Record<string, Option<unknown>>>,
): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(options).map(
      ([key, { short, placeholder, choices = [], repeatable = false }]) => [
        `--${optionName(key)}`,
        { short, takesValue: placeholder !== undefined, choices, repeatable },
      ],
    ),
  );
}

const mapValues = <V, R>(
  record: Readonly<Record<string, V>>,
  change: (value: V) => R,
): Record<string, R> =>
  Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value)]));
