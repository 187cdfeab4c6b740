import { createDemoResources, removeDemoResources } from '../operations/demo/demo-resources.ts';
import type { DemoLine } from '../operations/demo/demo-scenario.ts';
import { runDemoTraffic } from '../operations/demo/demo-traffic.ts';
import { formatCommand } from '../text/suggested-commands.ts';
import { errorText } from './broker-connection.ts';
import { incidentRepairs } from './diagnosis/incident-actions.ts';
import { IncidentList } from './diagnosis/incident-list.ts';
import { readIncidents } from './diagnosis/poll-current-incidents.ts';
import { askIfProtected } from './dialogs/question-dialog.ts';
import { keysOf } from './key-bindings.ts';
import type { Screen } from './screen.ts';
import { justify, type Line, lineWidth, span } from './terminal/styled-line.ts';
import { wrapWords } from './terminal/text-width.ts';

export const demoOf = (screen: Screen): Demo => new Demo(screen);

/** The demo that T starts and stops, and its line at the bottom of the screen. */
class Demo {
  readonly #screen: Screen;
  #running: { readonly controller: AbortController; readonly ended: Promise<void> } | undefined;
  #line: DemoLine | undefined;

  constructor(screen: Screen) {
    this.#screen = screen;
    screen.connection.onLeave.add(() => this.#stop());
  }

  /** Starts the demo, or stops it and removes its queues and topics. */
  toggle(signal: AbortSignal): unknown {
    if (this.#running !== undefined) {
      return this.#stop();
    }
    const text = 'Create the queues and topics named demo.*, and send traffic to them?';
    const change = {
      label: 'Start the demo',
      text,
      note: formatCommand(this.#screen.connection.target, 'demo'),
      run: () => this.#start(),
    };
    return askIfProtected(this.#screen, change, signal);
  }

  /** The scenario's latest line, with the key that helps. Undefined while no demo runs. */
  lines(width: number): Line[] | undefined {
    if (this.#line === undefined) {
      return undefined;
    }
    const { text, isTrouble, cure } = this.#line;
    const label = span(' Demo ', isTrouble ? 'warn' : 'ok');
    const freeWidth = width - label.text.length - 1;
    const rows: Line[] = wrapWords(text, freeWidth).map((words) => [span(words)]);
    if (cure !== undefined) {
      const hint = this.#hint(cure);
      const last = rows.pop()!;
      const isFitting = lineWidth(last) + lineWidth(hint) < freeWidth;
      rows.push(...(isFitting ? [[...last, span(' '), ...hint]] : [last, hint]));
    }
    const lines = rows.map(
      (row, index): Line => [index === 0 ? label : span(' '.repeat(label.text.length)), ...row],
    );
    return [
      ...lines.slice(0, -1),
      justify(lines.at(-1)!, [span('T stops it', 'muted')], width - 1),
    ];
  }

  /**
   * The key of a repair, once the selected incident offers it. If the user has left the incidents,
   * the key of home leads back to them.
   */
  #hint({ key, effect }: NonNullable<DemoLine['cure']>): Line {
    const screen = this.#screen;
    const own = span(keysOf(key)[0]!, 'key');
    const pane = screen.focused(screen.pages.findLast(({ isDialog }) => !isDialog));
    if (!(pane instanceof IncidentList)) {
      const isListed = Boolean(readIncidents(screen).value?.incidents.length);
      return isListed ? [span('Press '), span('0', 'key'), span(', then '), own, span('.')] : [];
    }
    const offered = pane.selected ? incidentRepairs(screen, pane.selected) : [];
    return offered.some((action) => action.key === key && !action.refusal)
      ? [own, span(` ${effect}.`)]
      : [];
  }

  async #start(): Promise<void> {
    const screen = this.#screen;
    const { activity, client, connection } = screen;
    const created = await createDemoResources(client, {});
    const controller = new AbortController();
    const onScenarioLine = (line: DemoLine): void => {
      this.#line = line;
      screen.redraw();
    };
    const ended = runDemoTraffic(client, controller.signal, {
      mqttAddress: connection.broker.mqttAddress,
      onScenarioLine,
    })
      .finally(() => removeDemoResources(client, created, {}))
      .then(
        () => activity.report('ok', 'Demo stopped. Its queues and topics are deleted.'),
        (error: unknown) => activity.report('error', `Demo stopped: ${errorText(error)}`),
      )
      .finally(() => {
        this.#running = undefined;
        this.#line = undefined;
        connection.polls.refresh();
      });
    this.#running = { controller, ended };
    const command = formatCommand(connection.target, 'demo');
    activity.record({ tone: 'ok', text: 'Started the demo.', command });
    connection.polls.refresh();
  }

  async #stop(): Promise<void> {
    this.#running?.controller.abort();
    await this.#running?.ended;
  }
}
