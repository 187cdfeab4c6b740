import { type AccessEvent, reduceAccess } from './access.ts';
import type { ShownError } from './broker-port.ts';
import { editChoice } from './choice-field.ts';
import { draftName, forms, openForm } from './forms.ts';
import { inspect } from './inspect.ts';
import { isLoggedOut } from './selectors.ts';
import { editField, emptyField, fieldOf } from './text-field.ts';
import type { UiEvent } from './ui-event.ts';
import type { Dialog, FormDialog, UiState } from './ui-state.ts';

type Inspector = Extract<Dialog, { kind: 'inspector' }>;
type DialogState = Pick<UiState, 'dialogs' | 'drafts' | 'quitAsked'>;
type Screen = DialogState & Pick<UiState, 'address' | 'connection' | 'contextName' | 'contexts' | 'deadLetters'>;

/** The dialogs that lie on the screen, the last on top: only that one has the keys. */
export function reduceDialogs(state: Screen, event: UiEvent): DialogState {
  const top = state.dialogs.at(-1);
  switch (event.type) {
    case 'dialog-opened':
      return { ...state, dialogs: [...state.dialogs, event.dialog] };
    case 'log-in-asked':
      return { ...state, dialogs: [...state.dialogs, logInForm(state, event.name)] };
    case 'connection-lost':
      return wantsLogIn(state, event) ? { ...state, dialogs: [logInForm(state, state.contextName)] } : state;
    case 'stats-arrived':
      return wasLoggedOut(state.connection) ? { ...state, dialogs: withoutUnused(state) } : state;
    case 'feed-opened':
      return { ...state, dialogs: [{ kind: 'feed' }] };
    case 'dead-letters-opened':
      return { ...state, dialogs: [{ kind: 'dead-letters' }] };
    case 'view-opened':
    case 'sought':
      return { ...state, dialogs: [] };
    case 'dialog-closed':
      return { ...state, dialogs: state.dialogs.slice(0, -1), drafts: withDraft(state, top), quitAsked: false };
    case 'grants-arrived':
    case 'tokens-arrived':
    case 'access-failed':
    case 'access-moved':
    case 'grant-added':
    case 'grant-removed':
    case 'token-removed':
      return { ...state, dialogs: withAccess(state.dialogs, event) };
    case 'token-created': {
      const { token } = event;
      return { ...state, dialogs: [...withAccess(state.dialogs, event), { kind: 'new-token', token }] };
    }
    case 'messages-gone':
      return {
        ...state,
        dialogs: state.dialogs.map((dialog) => (isAbout(dialog, event) ? { ...dialog, isGone: true } : dialog)),
      };
    case 'letter-resent':
      return { ...state, dialogs: state.dialogs.flatMap((dialog) => goOn(dialog, event, state.deadLetters)) };
    case 'form-done':
      return { ...state, dialogs: withoutForm(state.dialogs, event.form), drafts: withoutDraft(state, event.form) };
    case 'quit-asked':
      return { ...state, quitAsked: true };
    default: {
      const changed = top === undefined ? undefined : reduceDialog(top, event);
      return changed === top || changed === undefined
        ? state
        : { ...state, dialogs: [...state.dialogs.slice(0, -1), changed], quitAsked: false };
    }
  }
}

/** Something may lie over it when its answer comes. */
function withAccess(dialogs: readonly Dialog[], event: AccessEvent): readonly Dialog[] {
  return dialogs.map((dialog) =>
    dialog.kind === 'grants' || dialog.kind === 'tokens' ? reduceAccess(dialog, event) : dialog,
  );
}

function isAbout(dialog: Dialog, { group, ids }: Extract<UiEvent, { type: 'messages-gone' }>): dialog is Inspector {
  return dialog.kind === 'inspector' && dialog.of === group.name && ids.includes(dialog.message.id);
}

/** The dialog, or the next dead letter in its place if it shows the one that was sent again. Without a next one it closes. */
function goOn(
  dialog: Dialog,
  { group, id }: Extract<UiEvent, { type: 'letter-resent' }>,
  letters: UiState['deadLetters'],
): readonly Dialog[] {
  if (dialog.kind !== 'inspector' || dialog.of !== group.name || dialog.message.id !== id) return [dialog];
  const rows = letters?.visible ?? [];
  const row = rows.findIndex((letter) => letter.id === id);
  const next = row < 0 ? undefined : (rows[row + 1] ?? rows[row - 1]);
  return next === undefined ? [] : [inspect(group.name, next)];
}

const wasLoggedOut = ({ error }: Screen['connection']): boolean => error !== undefined && isLoggedOut(error.code);

/** Once when it begins, and not over what somebody does. */
function wantsLogIn({ connection, dialogs }: Screen, { error }: { readonly error: ShownError }): boolean {
  return isLoggedOut(error.code) && !wasLoggedOut(connection) && dialogs.length === 0;
}

/** Somebody logged in elsewhere: the form for it goes. With a password in it it stays, or the rest of that would be taken for keys. */
function withoutUnused({ contextName, dialogs }: Screen): readonly Dialog[] {
  return dialogs.filter((dialog) => {
    if (dialog.kind !== 'form' || dialog.form !== 'log-in') return true;
    const isUnused = dialog.fields.slice(1).every(({ value }) => value === '');
    return !isUnused || dialog.subject.context?.name !== contextName;
  });
}

function logInForm({ address, contexts }: Screen, name: string): FormDialog {
  const { nodes = [address], username } = contexts.all.find((each) => each.name === name) ?? {};
  return openForm('log-in', { of: undefined, context: { name, nodes, username } }, {});
}

/** The form may have been closed before its answer came, and another may be open by then. */
function withoutForm(dialogs: readonly Dialog[], { form, subject }: FormDialog): readonly Dialog[] {
  return dialogs.filter((dialog) => dialog.kind !== 'form' || dialog.form !== form || dialog.subject !== subject);
}

function withDraft({ drafts }: DialogState, closed: Dialog | undefined): UiState['drafts'] {
  return closed?.kind === 'form' && !forms[closed.form].isConfirmation
    ? { ...drafts, [draftName(closed.form, closed.subject)]: closed.fields }
    : drafts;
}

function withoutDraft({ drafts }: DialogState, done: FormDialog): UiState['drafts'] {
  const { [draftName(done.form, done.subject)]: _, ...rest } = drafts;
  return rest;
}

function reduceDialog(dialog: Dialog, event: UiEvent): Dialog {
  switch (dialog.kind) {
    case 'form':
      return reduceForm(dialog, event);
    case 'filter':
      return event.type === 'field-edited' ? { ...dialog, field: editField(dialog.field, event.edit) } : dialog;
    case 'pipe':
      if (event.type === 'field-edited') return { ...dialog, field: editField(dialog.field, event.edit) };
      return event.type === 'pipe-recalled' ? { ...dialog, field: fieldOf(event.command), back: event.back } : dialog;
    case 'inspector':
      return reduceInspector(dialog, event);
    case 'cluster-inspector':
    case 'log':
      return event.type === 'dialog-scrolled' ? { ...dialog, top: scrolled(dialog.top, event) } : dialog;
    case 'help':
      if (event.type === 'field-edited') return { ...dialog, field: editField(dialog.field, event.edit), chosen: 0 };
      if (event.type !== 'help-moved') return dialog;
      return { ...dialog, chosen: Math.max(0, Math.min(dialog.chosen + event.by, event.count - 1)) };
    case 'palette':
      return reducePalette(dialog, event);
    case 'confirm':
    case 'leave':
      return reduceAnswer(dialog, event);
    case 'grants':
    case 'tokens':
    case 'new-token':
    case 'feed':
    case 'dead-letters':
      return dialog;
  }
}

function reduceAnswer(dialog: Extract<Dialog, { kind: 'confirm' | 'leave' }>, event: UiEvent): Dialog {
  return event.type === 'answer-moved' ? { ...dialog, chosen: around(dialog.chosen ?? 0, event) } : dialog;
}

function reduceInspector(inspector: Inspector, event: UiEvent): Dialog {
  switch (event.type) {
    case 'view-chosen':
      return { ...inspector, view: event.view, top: 0 };
    case 'json-folded':
      return { ...inspector, depth: event.depth, top: 0 };
    case 'whereabouts-arrived':
      return event.id === inspector.message.id ? { ...inspector, places: event.places } : inspector;
    case 'dialog-scrolled':
      return { ...inspector, top: scrolled(inspector.top, event) };
    default:
      return inspector;
  }
}

function reducePalette(palette: Extract<Dialog, { kind: 'palette' }>, event: UiEvent): Dialog {
  switch (event.type) {
    case 'field-edited':
      return { ...palette, field: editField(palette.field, event.edit), chosen: 0 };
    case 'palette-completed':
      return { ...palette, field: fieldOf(event.text), chosen: 0 };
    case 'palette-moved':
      return { ...palette, chosen: around(palette.chosen, event) };
    default:
      return palette;
  }
}

/** Moves the choice by some rows; after the last row comes the first. */
function around(chosen: number, { by, count }: { readonly by: number; readonly count: number }): number {
  return (chosen + by + count) % Math.max(1, count);
}

function scrolled(top: number, { by, rows, height }: Extract<UiEvent, { type: 'dialog-scrolled' }>): number {
  return Math.max(0, Math.min(top + by, rows - height));
}

function reduceForm(form: FormDialog, event: UiEvent): FormDialog {
  switch (event.type) {
    case 'field-edited': {
      const { choices } = forms[form.form].fields[form.focused] ?? {};
      const field = form.fields[form.focused] ?? emptyField;
      const edited = choices === undefined ? editField(field, event.edit) : editChoice(choices, field, event.edit);
      return { ...form, fields: form.fields.with(form.focused, edited), problem: undefined };
    }
    case 'field-focused':
      return { ...form, focused: (form.focused + event.by + form.fields.length) % form.fields.length };
    case 'asked':
      return { ...form, problem: undefined };
    case 'form-refused':
      return {
        ...form,
        problem: { field: event.field, text: event.text },
        focused: event.field ?? form.focused,
      };
    default:
      return form;
  }
}
