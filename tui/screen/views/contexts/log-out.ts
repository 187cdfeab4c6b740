import type { CommandOutcome } from '../../../commands/command-form.ts';
import { formatCommand } from '../../../text/suggested-commands.ts';
import { errorText } from '../../broker-connection.ts';
import { askQuestion, cancelChoice } from '../../dialogs/question-dialog.ts';
import type { ScreenAction } from '../../page.ts';
import { runCommandForm } from '../../run-command-form.ts';
import type { Screen } from '../../screen.ts';

/**
 * The user that a node creates at its first start. Its password is random, unless somebody has set
 * one.
 */
const firstAdmin = 'admin';

export function logOutAction(screen: Screen): ScreenAction {
  return {
    key: 'logOut',
    label: 'log out',
    name: 'logout',
    changes: true,
    run: (signal) => askToLogOut(screen, signal),
  };
}

async function askToLogOut(screen: Screen, signal: AbortSignal): Promise<void> {
  const { users } = screen.client;
  const { contextName } = screen.connection.broker;
  screen.activity.mustBeIdle();
  const [{ username }, { token }] = await Promise.all([
    users.me({ signal }),
    users.rights({}, { signal }),
  ]);
  if (token !== undefined) {
    throw new Error(`The token ${token} has no session to end. :login logs in a user.`);
  }
  const run: ScreenAction['run'] = (confirmed) => logOut(screen, confirmed);
  const setPassword: ScreenAction['run'] = (confirmed) => {
    const form = {
      title: `New password for ${username}`,
      text: 'Then you are logged out.',
      fields: ['password'],
    };
    const use = {
      command: 'user passwd',
      label: 'set password',
      values: { username },
      form,
    } as const;
    return runCommandForm(screen, { ...use, onDone: () => run(confirmed) }, confirmed);
  };
  const mayLackPassword = username === firstAdmin;
  const warning =
    ' The first admin has no password until you set one. Without it, you must restart the node to log in.';
  askQuestion(screen, {
    title: 'Log out',
    text: `Log out ${username}? Shells that use the context ${contextName} are logged out too.${mayLackPassword ? warning : ''}`,
    isRisky: true,
    answers: [
      cancelChoice(screen, 'Stay logged in'),
      ...(mayLackPassword ? [{ label: 'Set a password, then log out', run: setPassword }] : []),
      { label: 'Log out', note: formatCommand(screen.connection.target, 'logout'), run },
    ],
  });
}

async function logOut(screen: Screen, signal: AbortSignal): Promise<void> {
  // Without `logInAsOwner`, the screen does not log in again by itself.
  const broker = { ...screen.connection.markedBroker, logInAsOwner: undefined };
  // Received messages and the demo's queues can be given back only while the session lasts.
  const leaving = screen.connect(broker, screen.view);
  // A request that arrived just after the logout would count as a program's failed login.
  leaving.connection.polls.stop();
  await screen.disconnect();

  const onDone = ({ sentence }: CommandOutcome) => {
    const target = leaving.connection.loginTarget;
    const next = leaving.connect({ ...broker, target, hasNoLogin: true });
    next.activity.report('ok', sentence);
  };
  await runCommandForm(leaving, { command: 'logout', label: 'log out', onDone }, signal).catch(
    (error: unknown) =>
      leaving.connect(broker, screen.view).activity.report('error', errorText(error)),
  );
}
