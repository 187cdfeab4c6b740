import { ChasquiError } from '../chasqui-error.ts';

/** Returns the `ChasquiError` that a promise rejects with. Fails on any other outcome. */
export async function rejection(promise: Promise<unknown>): Promise<ChasquiError> {
  try {
    await promise;
  } catch (error) {
    if (error instanceof ChasquiError) {
      return error;
    }
    throw error;
  }
  throw new Error('It was fulfilled.');
}
