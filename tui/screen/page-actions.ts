import { commaCountText } from '../text/number-text.ts';
import { isLoggedOut } from './broker-connection.ts';
import { demoOf } from './demo.ts';
import { incidentsAction } from './diagnosis/past-incidents.ts';
import { openActivityLog } from './dialogs/activity-log.ts';
import { openHelp, openPalette } from './dialogs/palette-and-help.ts';
import { askQuestion } from './dialogs/question-dialog.ts';
import { heldLeasesOf } from './messages/held-leases.ts';
import type { Page, ScreenAction } from './page.ts';
import type { Screen } from './screen.ts';
import { isTooSmall } from './terminal/areas-and-borders.ts';
import { suspend } from './terminal/external-programs.ts';
import { logOutAction } from './views/contexts/log-out.ts';
import { openFlow } from './views/flow/flow-map.ts';
import { periodAction } from './views/queues/chart-pane.ts';

/** All actions of a page, the most specific first. A key runs the first one that is not refused. */
export function pageActions(screen: Screen, page: Page = screen.page): ScreenAction[] {
  if (page.hidesViews) {
    const pane = screen.focused(page)?.actions?.() ?? [];
    const basic = basicActions(screen, page).map((action) => ({ ...action, isInstant: true }));
    return [...pane, ...basic, ...terminalActions(screen)];
  }

  const job = page.isDialog ? undefined : screen.activity.running;
  const { activity } = screen;
  const inFooter = activity.undoable !== undefined && screen.focused(page)?.edit === undefined;
  const undo: ScreenAction = { key: 'undo', label: 'undo', inFooter, run: () => activity.undo() };
  const common = [
    undo,
    ...paneActions(screen, page),
    ...(page.isDialog ? [] : globalActions(screen, page)),
  ];
  const own = [...(screen.focused(page)?.actions?.() ?? []), ...(page.actions?.() ?? [])];
  const settling = page.isDialog ? [] : settlingActions(screen, own);
  return [
    ...(job?.progress
      ? [
          {
            key: 'back',
            label: 'stop',
            inFooter: true,
            isInstant: true,
            run: () => job.stop.abort(),
          } as const,
        ]
      : []),
    ...guardedByMarks(screen, page, [...own, ...settling]),
    ...common.map((action) => ({ ...action, isInstant: true })),
    ...terminalActions(screen),
  ];
}

/** Refuses the actions that would ignore the marks of a pane on the page. */
function guardedByMarks(
  screen: Screen,
  page: Page,
  actions: readonly ScreenAction[],
): readonly ScreenAction[] {
  const focused = screen.focused(page);
  let guarded = actions;
  for (const pane of screen.focusable(page)) {
    guarded = guarded.map((action) => pane.marks?.guard(action, pane === focused) ?? action);
  }
  return guarded;
}

function terminalActions({ terminal }: Screen): ScreenAction[] {
  return [
    // Leaving the alternate screen and returning to it draws everything again.
    { key: 'redraw', label: 'redraw', isInstant: true, run: () => terminal.lend(async () => {}) },
    { key: 'suspend', label: 'suspend', isInstant: true, run: () => terminal.lend(suspend) },
  ];
}

/** The actions on the message received last, on the keys that the page leaves free. */
function settlingActions(screen: Screen, own: readonly ScreenAction[]): ScreenAction[] {
  const isFree = ({ key }: ScreenAction) => !own.some((action) => action.key === key);
  return screen.keep(heldLeasesOf).actionsOnNewest().filter(isFree);
}

function paneActions(screen: Screen, page: Page): ScreenAction[] {
  const panes = screen.focusable(page);
  const index = panes.indexOf(screen.focused(page)!);
  const go = (by: number) => () => screen.focus(panes.at((index + by) % panes.length)!);
  const isZoomed = screen.zoomed === page;
  const zoom = (): void => {
    screen.zoomed = isZoomed ? undefined : page;
  };
  const actions: (ScreenAction | false)[] = [
    isZoomed && { key: 'back', label: 'shrink pane', inFooter: true, run: zoom },
    index > 0 && { key: 'back', label: 'back', inFooter: true, run: go(-index) },
    page !== screen.pages[0] && {
      key: 'back',
      label: page.isDialog ? 'cancel' : 'back',
      inFooter: true,
      run: () => screen.close(page),
    },
    panes.length > 1 && { key: 'nextPane', label: 'next pane', run: go(1) },
    panes.length > 1 && { key: 'previousPane', label: 'previous pane', run: go(-1) },
    !page.isDialog && {
      key: 'zoom',
      label: isZoomed ? 'shrink pane' : 'enlarge pane',
      name: 'zoom',
      run: zoom,
    },
  ];
  return actions.filter((action) => action !== false);
}

function globalActions(screen: Screen, page: Page): ScreenAction[] {
  const { connection, views } = screen;
  const here = () => pageActions(screen, page);
  return [
    ...views.map(({ name }, key) => ({ key, label: name, run: () => screen.show(name) })),
    { key: 'palette', label: 'go to', inFooter: true, run: () => openPalette(screen, here) },
    { key: 'flow', label: 'map', name: 'map', run: () => openFlow(screen) },
    incidentsAction(screen),
    { key: 'log', label: 'your commands', name: 'log', run: () => openActivityLog(screen) },
    periodAction(screen),
    {
      key: 'demo',
      label: 'demo traffic',
      name: 'demo',
      changes: true,
      run: (signal) => screen.keep(demoOf).toggle(signal),
    },
    logOutAction(screen),
    { key: 'refresh', label: 'refresh', run: () => connection.polls.refresh() },
    ...basicActions(screen, page),
  ];
}

/** The actions that need no login. */
function basicActions(screen: Screen, page: Page): ScreenAction[] {
  const help = () => openHelp(screen, () => pageActions(screen, page));
  return [
    { key: 'help', label: 'all keys', name: 'help', inFooter: true, run: help },
    { key: 'quit', label: 'quit', inFooter: true, run: (signal) => quit(screen, signal) },
  ];
}

/** Quits. Asks first if that would stop a broker which programs use. */
async function quit(screen: Screen, signal: AbortSignal): Promise<void> {
  const { options, terminal } = screen;
  if (options.startedHere === undefined) {
    return terminal.quit('quit');
  }
  const isShown = screen.connection.broker.contextName === options.contextName;
  const programs = await options.client
    .stats({ scope: 'names' }, { signal, timeoutMs: 2_000 })
    .then(
      ({ node }) => node.programs,
      (error) =>
        isLoggedOut(error) ? 'unknown' : isShown ? screen.connection.totals().value?.programs : 0,
    );
  signal.throwIfAborted();
  if (!programs) {
    return terminal.quit('quit');
  }
  const broker = isShown ? 'this broker' : `the broker ${options.contextName}`;
  const who = programs === 'unknown' ? 'Programs may' : commaCountText(programs, 'program');
  const text = `${who} ${programs === 1 ? 'uses' : 'use'} ${broker}.`;
  if (isTooSmall(screen.size)) {
    throw new Error(`${text} Ctrl-C stops it.`);
  }
  const keep = {
    label: 'Keep it running',
    note: 'The command that stops it is printed when the screen closes.',
    run: () => terminal.quit('keep'),
  };
  askQuestion(screen, {
    title: 'Quit',
    text,
    answers: [
      { label: 'Stop it', note: 'Its data is kept.', run: () => terminal.quit('quit') },
      keep,
      { label: 'Stay', run: () => {} },
    ],
  });
}
