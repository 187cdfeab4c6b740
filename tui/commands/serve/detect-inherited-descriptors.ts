// Node.js marks most inherited descriptors close-on-exec at its start, and does not say which they
// were. They look like libuv's own pipes, but the number of libuv's descriptors is known.
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';

/** An event loop has an epoll, an eventfd, and both ends of a pipe for signals. */
const descriptorsPerLoop = 4;
/** All event loops share both ends of one more pipe. */
const sharedDescriptors = 2;
/** Linux's `O_CLOEXEC`. */
const closeOnExec = 0o2000000;

/**
 * Whether `execve` would close a descriptor that this process has inherited. True if the system
 * cannot tell. Call it before the program opens a file or uses a standard stream.
 */
export function wouldLoseDescriptors(): boolean {
  try {
    // An event loop has an io_uring only on some kernels.
    const targets = closedTargets().filter((target) => target !== 'anon_inode:[io_uring]');
    const loops = targets.filter((target) => target === 'anon_inode:[eventpoll]').length;
    return targets.length !== loops * descriptorsPerLoop + sharedDescriptors;
  } catch {
    return true;
  }
}

/** The targets of the descriptors that `execve` would close, such as `pipe:[4711]`. */
function closedTargets(): string[] {
  return readdirSync('/proc/self/fd')
    .filter((descriptor) => Number(descriptor) > 2 && isClosedOnExec(descriptor))
    .map((descriptor) => readlinkSync(`/proc/self/fd/${descriptor}`));
}

function isClosedOnExec(descriptor: string): boolean {
  const info = `/proc/self/fdinfo/${descriptor}`;
  // The descriptor that has listed the directory is closed already.
  if (!existsSync(info)) {
    return false;
  }

  const [, flags] = /^flags:\s*(\d+)/m.exec(readFileSync(info, 'utf8'))!;
  return (Number.parseInt(flags!, 8) & closeOnExec) !== 0;
}
