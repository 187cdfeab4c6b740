import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { ChasquiError } from '../chasqui-error.ts';
import type { CallOptions } from '../transport/transport.ts';

export interface CreateOptions extends CallOptions {
  /**
   * Succeed if the resource already exists with the same options. Omitted options are not compared. If an option
   * differs, the call fails and the error names that option.
   */
  readonly ifNotExists?: boolean;
}

interface Creation<View> {
  readonly create: () => Promise<View>;
  readonly find: () => Promise<View>;
  /** The error code for "already exists". */
  readonly exists: ErrorCode;
  readonly wanted: Readonly<Record<string, unknown>>;
  readonly optionsOf: (found: View) => Readonly<Record<string, unknown>>;
}

/** Creates a queue or topic, or returns the existing one if its options match. */
export async function createIfNotExists<View>(creation: Creation<View>): Promise<View> {
  const { create, find, exists, wanted, optionsOf } = creation;
  try {
    return await create();
  } catch (error) {
    if (!(error instanceof ChasquiError) || error.code !== exists) throw error;
    const found = await find();
    const options = optionsOf(found);
    const other = Object.keys(wanted).find((key) => wanted[key] !== undefined && wanted[key] !== options[key]);
    if (other === undefined) return found;
    const { about, status, requestId } = error;
    const detail = `It already exists with ${other} ${options[other]}, not ${wanted[other]}.`;
    throw new ChasquiError(exists, { about, status, requestId, detail, cause: error });
  }
}
