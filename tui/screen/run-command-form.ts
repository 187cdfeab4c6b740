import { randomBytes, randomUUID } from 'node:crypto';
import { capitalized } from '../../proto/shared/diagnosis/format-text.ts';
import {
  type CommandField,
  type CommandOutcome,
  type CommandProgress,
  FieldError,
  type FormValues,
  type PreparedCommand,
} from '../commands/command-form.ts';
import {
  type CommandFormName,
  commandForms,
  parseDuration,
} from '../commands/command-form-registry.ts';
import { describeError } from '../commands/print/describe-error.ts';
import { omitUndefined } from '../operations/omit-undefined.ts';
import { optionName } from '../text/format-option-values.ts';
import { addConnectionFlags } from '../text/suggested-commands.ts';
import { errorText } from './broker-connection.ts';
import type { PollCall, PollResult } from './data-poller.ts';
import { formField, openForm } from './dialogs/form.ts';
import {
  PayloadHistoryCursor,
  payloadHistory,
  rememberPayload,
} from './dialogs/payload-history.ts';
import {
  askIfProtected,
  askQuestion,
  cancelChoice,
  commandWidthMax,
  protectedText,
} from './dialogs/question-dialog.ts';
import { showSecret } from './dialogs/show-secret.ts';
import type { TopicPathField } from './dialogs/topic-path-field.ts';
import { refuseWhileSaving, unsavedWarning } from './messages/delete-after-save-guard.ts';
import type { ScreenAction } from './page.ts';
import type { Screen } from './screen.ts';
import type { BackgroundJob } from './status-log-and-jobs.ts';
import { truncateText } from './terminal/text-width.ts';

/** The form in which a command asks for its values. */
export interface CommandFormOptions {
  readonly title?: string;
  readonly text?: string | undefined;
  /** Suggested values, which the user can change. */
  readonly values?: FormValues;
  /** Limits the form to these fields. */
  readonly fields?: readonly string[];
  readonly focus?: string | undefined;
  /** Replaces the field of an address or filter, to keep it within one topic. */
  readonly path?: TopicPathField;
}

/** A use of one of the CLI's commands. */
export interface CommandUse {
  readonly command: CommandFormName;
  readonly key?: ScreenAction['key'];
  /** The command's label in the footer and among the answers of its question. */
  readonly label: string;
  /**
   * The values that the selection supplies. A form does not show their fields. Everything that a
   * form's title names belongs here, or in its `path`.
   */
  readonly values?: FormValues;
  /** Asks for the other values first. */
  readonly form?: CommandFormOptions;
  /** Further answers to the command's question, such as purging instead of deleting. */
  readonly alternatives?: readonly CommandUse[];
  /** Skips the command's question. */
  readonly isConfirmed?: boolean;
  /** Runs in the background, with a progress bar. */
  readonly isJob?: boolean;
  /**
   * Whether the user must type the name. The default is yes for deletions in a protected context.
   */
  readonly isProtected?: boolean;
  onProgress?(progress: CommandProgress): void;
  onDone?(outcome: CommandOutcome, values: FormValues): unknown;
}

/** An action that runs a command. `:` finds it under the command's name. */
export function commandAction(
  screen: Screen,
  use: CommandUse & Omit<ScreenAction, 'run'>,
): ScreenAction {
  return {
    name: use.command,
    changes: true,
    ...use,
    run: (signal) => runCommandForm(screen, use, signal),
  };
}

/**
 * Returns an action for each option with `word` in its name in an action's form. It opens the form
 * at that field.
 */
export function optionActions(
  screen: Screen,
  action: ScreenAction & Partial<CommandUse>,
  word: string,
): ScreenAction[] {
  const { command, form } = action;
  return (command && form ? fieldsOf({ ...action, command }) : []).flatMap(
    ({ name, hint, options = [] }) => {
      const flag = options.map((key) => `--${optionName(key)}`).find((each) => each.includes(word));
      const use = { ...action, command: command!, key: undefined, form: { ...form, focus: name } };
      return flag ? { ...commandAction(screen, use), name: `${command} ${flag}`, label: hint } : [];
    },
  );
}

const fieldsOf = ({ command, form, values = {} }: CommandUse): CommandField[] =>
  commandForms[command].fields
    .filter(({ name }) => !(name in values) && (form?.fields?.includes(name) ?? true))
    .map((field) => (field.name === form?.path?.name ? form.path : field));

const sendsPayload = ({ command }: CommandUse): boolean =>
  command === 'queue send' || command === 'topic publish';

/**
 * Takes a command through its steps: permission, form, question, time for undo, call and feedback.
 */
export async function runCommandForm(
  screen: Screen,
  use: CommandUse,
  signal: AbortSignal,
): Promise<void> {
  const commandForm = commandForms[use.command];
  const { form, values: given = {} } = use;
  const { target } = screen.connection;
  const path = form?.path;
  const known = { ...form?.values, ...given, ...(path && { [path.name]: path.topic }) };
  refuseConflict(screen, use.command, known);
  const refusal = await commandForm.refusal(screen.client, known);
  if (refusal !== undefined) {
    throw new Error(refusal);
  }
  if (form === undefined) {
    return await confirm(
      screen,
      { use, values: given, call: commandForm.prepare(given, {}, target) },
      signal,
    );
  }
  const current = await commandForm.current(screen.client, given);
  signal.throwIfAborted();
  const fields = fieldsOf(use);
  const prepare = ({ repeated: _, ...typed }: FormValues): Prepared => {
    const values = { ...current, ...known, ...typed };
    if (path) {
      values[path.name] = path.complete(typed[path.name]!);
    }
    const needsSecret = values.webhook?.trim() && !current.webhook && !values.webhookSecret?.trim();
    const secret = needsSecret ? `whsec_${randomBytes(32).toString('base64')}` : undefined;
    return {
      use,
      values,
      secret,
      call: commandForm.prepare(
        secret ? { ...values, webhookSecret: secret } : values,
        current,
        target,
      ),
    };
  };
  const keepsDraft = fields.some(({ name }) => name === 'payload');
  openForm(screen, {
    title: form.title ?? commandForm.summary,
    text: form.text,
    focus: form.focus,
    fields: fields.flatMap((field) =>
      field.name === 'password' ? [field, repeatedPassword] : [field],
    ),
    values: { ...current, ...known, ...(path && { [path.name]: path.initial }) },
    keepsDraft,
    recall: sendsPayload(use) ? new PayloadHistoryCursor(screen.keep(payloadHistory)) : undefined,
    command: (typed) => prepare(typed).call.shellText,
    preview: 'cron' in current ? (typed) => nextRuns(screen, typed, current) : undefined,
    submit: (typed, submitted) => {
      if (typed.repeated !== typed.password) {
        throw new FieldError('repeated', 'The two passwords differ.');
      }
      return confirm(
        screen,
        {
          ...prepare(typed),
          reopenForm: keepsDraft || commandForm.lossAnswer ? screen.bookmark() : undefined,
        },
        submitted,
      );
    },
  });
}

/**
 * Throws if the command would delete messages that a job is saving or redriving, or send ones that
 * a job is about to delete.
 */
function refuseConflict(screen: Screen, command: CommandFormName, { name, id }: FormValues): void {
  if (commandForms[command].destroys) {
    refuseWhileSaving(screen);
  }

  const [noun] = command.split(' ');
  const deletes = (each: string) => [`${noun} delete`, `${noun} purge`].includes(each);
  const sends = (each: string) => [`${noun} redrive`, `${noun} resend`].includes(each);
  const idsIn = (text = '') => new Set(text.match(/\S+/g));
  for (const { runs } of screen.activity.jobs) {
    if (runs === undefined || runs.values.name?.trim() !== name?.trim()) {
      continue;
    }
    const ours = idsIn(id);
    const theirs = idsIn(runs.values.id);
    // A command without ids acts on all messages.
    if (ours.size > 0 && theirs.size > 0 && ![...ours].some((each) => theirs.has(each))) {
      continue;
    }
    if (deletes(command) && sends(runs.command)) {
      throw new Error('A redrive is running. Wait for it, or stop it with Esc.');
    }
    if (sends(command) && deletes(runs.command)) {
      throw new Error(`A deletion in ${name} is under way. Wait for it, or undo it with u.`);
    }
  }
}

const repeatedPassword: CommandField = formField('repeated', 'Repeat', 'The same password again', {
  kind: 'secret',
});

interface Prepared {
  readonly use: CommandUse;
  readonly values: FormValues;
  readonly call: PreparedCommand;
  /** The secret that the form has made for a new webhook. */
  readonly secret?: string | undefined;
  /** Returns from a question to the form, so that the typed values are not lost. */
  readonly reopenForm?: (() => void) | undefined;
}

/**
 * Whether a command changes the broker's data. The others explain something, or change contexts and
 * sessions.
 */
const changesBroker = (command: CommandFormName): boolean =>
  !/^context | explain$|^log(in|out)$/.test(command);

const needsName = ({ connection }: Screen, { isProtected, command }: CommandUse): boolean =>
  isProtected ?? (commandForms[command].destroys && connection.mark.protected === true);

/** The command's question, after a warning if it deletes messages that the user has not saved. */
async function questionOf(
  screen: Screen,
  { use, values, call }: Prepared,
  signal: AbortSignal,
): Promise<string | undefined> {
  // The question fixes the matches to delete, so the warning must count them after it.
  const question = await call.question(screen.client);
  const warning = question && (await unsavedWarning(screen, use.command, values, signal));
  return warning ? `${warning}\n${question}` : question;
}

/** Asks the command's question, if it has one, and goes on with the chosen answer. */
async function confirm(screen: Screen, prepared: Prepared, signal: AbortSignal): Promise<void> {
  const { alternatives = [], isConfirmed, key, label, command } = prepared.use;
  const { reopenForm } = prepared;
  const first =
    command === 'topic rm' ? await withSubscriptions(screen, prepared, signal) : prepared;
  const others = alternatives.map((use) => ({
    use,
    values: use.values ?? {},
    call: commandForms[use.command].prepare(use.values ?? {}, {}, screen.connection.target),
  }));
  const choices = [first, ...others];
  const questions = isConfirmed
    ? []
    : await Promise.all(choices.map((choice) => questionOf(screen, choice, signal)));
  signal.throwIfAborted();
  const answers = choices.map((choice, index) => ({
    label: capitalized(choice.use.label),
    text: questions[index] ?? '',
    note: choice.call.shellText,
    run: (confirmed: AbortSignal) =>
      guard(screen, choice, questions[index] ?? '', confirmed).catch((error: unknown) => {
        reopenForm?.();
        throw error;
      }),
  }));
  if (questions[0] === undefined) {
    const { label: title, run } = answers[0]!;
    const change = {
      label: title,
      text: `Run this command?\n${truncateText(first.call.shellText, commandWidthMax)}`,
      run,
    };
    const mayAsk = changesBroker(command) && !needsName(screen, first.use);
    if (mayAsk) {
      await askIfProtected(screen, change, signal, reopenForm);
    } else {
      await change.run(signal);
    }
    return;
  }

  const deletes = key === 'delete' || commandForms[command].destroys || command.endsWith(' rm');
  const { lossAnswer } = commandForms[command];
  const isRisky =
    deletes ||
    lossAnswer !== undefined ||
    key === 'resend' ||
    screen.connection.mark.protected === true;
  const keep = isRisky ? [cancelChoice(screen, deletes ? 'Keep' : 'Cancel', reopenForm)] : [];
  const all = [...keep, ...answers.map((one) => ({ ...one, label: lossAnswer ?? one.label }))];
  askQuestion(screen, {
    title: capitalized(label),
    text: questions[0],
    answers: all,
    isRisky,
    onCancel: reopenForm,
  });
}

/** Makes the user type the name first, if the command is protected. */
async function guard(
  screen: Screen,
  prepared: Prepared,
  question: string,
  signal: AbortSignal,
): Promise<void> {
  const { use, values, call } = prepared;
  if (!needsName(screen, use)) {
    return await start(screen, prepared, signal);
  }
  const name = values[commandForms[use.command].fields[0]!.name];
  openForm(screen, {
    title: capitalized(use.label),
    text: `${question} ${use.isProtected ? '' : protectedText}`.trim(),
    fields: [formField('name', 'Name', `Type ${name} to confirm.`)],
    command: () => call.shellText,
    submit: (typed, submitted) => {
      if (typed.name?.trim() !== name) {
        throw new Error(`Type ${name} to confirm, or press Esc.`);
      }
      return start(screen, prepared, submitted);
    },
  });
}

async function start(screen: Screen, prepared: Prepared, signal: AbortSignal): Promise<void> {
  const { activity, options } = screen;
  const { use, values, call } = prepared;
  const { destroys } = commandForms[use.command];
  refuseConflict(screen, use.command, values);
  if (!destroys && !use.isJob) {
    return await execute(screen, prepared, signal);
  }
  const started = activity.start(
    call.shellText,
    destroys ? (options.undoMs ?? 5_000) : 0,
    async (job) => {
      try {
        await execute(screen, prepared, job.stop.signal, job);
        return true;
      } catch (error) {
        activity.report(
          'error',
          job.stop.signal.aborted
            ? 'Stopped. The node may have done it already.'
            : errorText(error),
        );
        return false;
      }
    },
  );
  started.runs = { command: use.command, values };
}

async function execute(
  screen: Screen,
  prepared: Prepared,
  signal: AbortSignal,
  job?: BackgroundJob,
): Promise<void> {
  const { use, values, call, secret } = prepared;
  const { activity, client, connection } = screen;
  const command = call.shellText;
  const requestId = randomUUID();
  const onProgress = (progress: CommandProgress): void => {
    if (job !== undefined) {
      job.progress = progress;
    }
    use.onProgress?.(progress);
    screen.redraw();
  };
  const options = { signal, onProgress, requestId };
  const outcome = await call
    .run(client, options)
    .catch((error: unknown) => {
      const report = describeError(error);
      activity.record({
        tone: 'error',
        text: addConnectionFlags(report.message, connection.target),
        command,
        requestId: report.requestId,
      });
      throw error;
    })
    // Further actions wait for the fresh rows, so none can act on a row that this call removed.
    .finally(() => connection.polls.refresh());
  const isLocal = use.command.startsWith('context ');
  activity.report(outcome.complete ? 'ok' : 'note', outcome.sentence, {
    command,
    requestId: isLocal ? undefined : requestId,
  });
  if (sendsPayload(use)) {
    rememberPayload(screen.keep(payloadHistory), values.payload ?? '');
  }
  await use.onDone?.(outcome, values);
  if (secret !== undefined) {
    showSecret(screen, 'secret', (values.queue ?? values.name)!.trim(), secret);
  }
}

/** Adds --with-subscriptions to `topic rm` if the topic needs it. The question then counts them. */
async function withSubscriptions(
  { client, connection }: Screen,
  prepared: Prepared,
  signal: AbortSignal,
): Promise<Prepared> {
  const { use, values } = prepared;
  const preview = await client.topics.previewRemove(values.topic!.trim(), { signal });
  if (!preview.isInUse) {
    return prepared;
  }
  const call = commandForms[use.command].prepare(values, {}, connection.target, [
    'withSubscriptions',
  ]);
  return { ...prepared, call };
}

/**
 * Asks the node for the next runs of the schedule in a form, and formats them in the schedule's
 * time zone.
 */
function nextRuns(screen: Screen, typed: FormValues, before: FormValues): PollResult<string> {
  // A new interval replaces the old cron expression with its zone, and the other way round.
  const isReplaced = (name: string, by: string) =>
    typed[name] === before[name] && typed[by] && typed[by] !== before[by];
  const read = (name: string, by: string) =>
    (!isReplaced(name, by) && typed[name]?.trim()) || undefined;
  const cron = read('cron', 'every');
  const timezone = read('timezone', 'every');
  const every = read('every', 'cron');
  if (!cron && !every) {
    return { value: 'Fill in Cron or Every to see the next runs.' };
  }
  const fetch = async (call: PollCall) => {
    const timing = omitUndefined({
      cron,
      timezone,
      everyMs: every ? parseDuration(every) : undefined,
    });
    const { nextTimes } = await screen.client.schedules.times(timing, call);
    const timeZone = timezone ?? 'UTC';
    const hasSeconds = nextTimes.some((instant) => !instant.endsWith(':00.000Z'));
    const format = (date: Date, time = date.toLocaleString('sv', { timeZone })) =>
      hasSeconds
        ? time
        : `${date.toLocaleString('en', { timeZone, weekday: 'short' })} ${time.slice(0, -3)}`;
    return `Next runs in ${timeZone}:\n${nextTimes.map((instant) => format(new Date(instant))).join(', ')}`;
  };
  return screen.read(`next runs ${[cron, timezone, every].join('\n')}`, fetch, {
    delayMs: 100,
    everyMs: 5_000,
  });
}
