import { refusalToStart } from '../serve/run-node.ts';

/**
 * Awaits an operation on a node's database, and reports its errors with the same codes and words as a starting node.
 */
export async function unlessRefused<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    throw refusalToStart(error);
  }
}
