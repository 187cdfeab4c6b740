import type { ResourceNameKind } from './option.ts';

/** A field of a form in the terminal UI. */
export interface CommandField {
  readonly name: string;
  readonly label: string;
  readonly hint: string;
  readonly kind: 'text' | 'secret' | 'multiline' | 'lines' | 'choice';
  readonly choices?: readonly string[] | undefined;
  /** The hint for each choice. It replaces `hint` while that choice is selected. */
  readonly choiceHints?: Readonly<Record<string, string>>;
  /** The form field's default value, as a user would type it. */
  readonly initial: string;
  readonly required: boolean;
  readonly rare: boolean;
  /** The keys of the command's options that the field sets. */
  readonly options?: readonly string[];
  readonly group?: string | undefined;
  readonly names?: ResourceNameKind | undefined;
}
