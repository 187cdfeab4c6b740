import { defineCommand } from '../command.ts';
import { flag } from '../option.ts';
import { text } from '../print/output-view.ts';
import { advertiseWarning } from './certificate-host-check.ts';
import { checkDefaultStoreForStart } from './default-store-check.ts';
import { defaultStoreWarning, namesStore, nodeSettings, nodeVariables } from './node-options.ts';
import { configLine, configRows } from './print-config.ts';
import { runNode } from './run-node.ts';
import { withAllSettings } from './setting-flags.ts';
import { announceOwnNode } from './startup-text.ts';
import { watchParent } from './watch-parent-process.ts';

export const serve = defineCommand({
  name: 'serve',
  summary: 'Run a node in the foreground',
  details:
    'Ctrl-C or SIGTERM stops the node cleanly, and a second signal stops it at once. Without a terminal, SIGHUP reloads the certificates. Every option has a variable, such as CHASQUI_NODE_DATA for --data. --config reads a file of such variables. Options override variables, and variables override the file.',
  arguments: {},
  options: withAllSettings({
    printConfig: flag('Print each setting and where it comes from, and start nothing', {
      group: 'Advanced',
    }),
    localAdmin: flag(
      'Keep an admin session in the data directory, for chasqui up on this machine',
      {
        group: 'Access and TLS',
      },
    ),
    stopWithParent: flag('Stop when the parent process ends; needs an IPC channel', {
      group: 'Advanced',
    }),
  }),
  examples: [
    'chasqui serve',
    'chasqui serve --data /var/lib/chasqui --listen http://127.0.0.1:8080',
    'CHASQUI_NODE_LOG_LEVEL=warn chasqui serve',
    'chasqui serve --config /etc/chasqui/node.env --print-config',
  ],
  client: false,
  view: () => text(configLine),
  async *run({ options, context }) {
    if (options.printConfig) {
      yield* configRows(options, context.shell.env, options.localAdmin);
      return;
    }
    const settings = nodeSettings(
      options,
      nodeVariables(options, context.shell.env),
      options.localAdmin,
    );
    if (!namesStore(options, context.shell.env)) {
      await checkDefaultStoreForStart(settings);
    }
    const warnings = [defaultStoreWarning(options, context.shell.env), advertiseWarning(settings)];
    warnings.filter((warning) => warning !== undefined).forEach(context.note);

    const parent = options.stopWithParent ? watchParent() : undefined;
    // The parent is `chasqui up`.
    const isAttended = parent !== undefined;
    for await (const serving of runNode({ ...settings, isAttended }, context, parent?.gone)) {
      announceOwnNode(serving, context);
      parent?.reportServing(serving);
    }
  },
});
