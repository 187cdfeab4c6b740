import type { Socket } from 'node:net';
import type { NodeMemory } from '../../../runtime/node-memory.ts';
import { admitsInput, freeInputBytes } from '../bodies/request-body.ts';

/** The input that Node still reads from a paused socket. */
const pausedInputBytes = 128 * 1024;

/**
 * Keeps one of the SDK's sockets within its user's budgets. The response to a send, a settle or an
 * echo cannot wait for memory. So while the user's share of `answers` is full, the node reads no
 * further calls from a client that has responses to read. If such sockets together use up even the
 * reserve for small responses, it closes them.
 */
export class SocketMemory {
  readonly #socket: Socket;
  readonly #memory: Pick<NodeMemory, 'answers' | 'uploads'>;
  readonly #user: string;
  /** The bytes of an unfinished message that count in `uploads`. */
  #inputBytes = 0;

  constructor(socket: Socket, memory: Pick<NodeMemory, 'answers' | 'uploads'>, user: string) {
    this.#socket = socket;
    this.#memory = memory;
    this.#user = user;
    socket.once('close', () => this.#countInput(0));
    socket.prependListener('data', () => {
      if (socket.writableLength > 0 && memory.answers.isOverdrawn(user)) {
        socket.destroy();
      }
    });
  }

  /** Call it after each chunk of input, with the bytes that are kept of an unfinished message. */
  afterRead(heldBytes: number): void {
    const socket = this.#socket;
    if (socket.destroyed) {
      return;
    }
    const counted = heldBytes > freeInputBytes ? heldBytes : 0;
    const more = counted - this.#inputBytes;
    this.#countInput(counted);
    if (more > 0 && !admitsInput(this.#memory.uploads, this.#user, 0)) {
      socket.destroy();
    } else if (socket.writableNeedDrain && !this.#memory.answers.hasRoom(this.#user)) {
      this.#pauseUntilDrain();
    }
  }

  #countInput(bytes: number): void {
    if (bytes !== this.#inputBytes) {
      this.#memory.uploads.add(this.#user, bytes - this.#inputBytes);
    }
    this.#inputBytes = bytes;
  }

  #pauseUntilDrain(): void {
    const socket = this.#socket;
    const reservation = this.#memory.answers.open(this.#user);
    reservation.resize(pausedInputBytes);
    const resume = () => {
      reservation[Symbol.dispose]();
      socket.off('drain', resume).off('close', resume).resume();
    };
    socket.on('drain', resume).on('close', resume).pause();
  }
}
