import { makeDevCertificates } from '../../../broker/admin/dev-certificates.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { withEnvironment } from '../../client/test/with-environment.ts';
import { type CommandRig, withCommands } from './with-commands.ts';

/**
 * A node with TLS and the users ana and bob, as a new laptop sees it: no context is saved, and the
 * CA is `~/ca.pem`. `directory` is the home directory.
 */
export function withTlsCommands(body: (rig: CommandRig) => Promise<void>): Promise<void> {
  return withTemporaryDirectory((directory) => {
    const { ca, nodes } = makeDevCertificates({
      directory,
      nodes: ['n1'],
      hosts: ['127.0.0.1'],
      now: Date.now(),
    });
    const settings = { listen: ['https://127.0.0.1:0'], tls: { ...nodes.get('n1')!, ca } };
    const laptop = { HOME: directory, CHASQUI_CONFIG_DIR: directory, CHASQUI_CA: '' };
    const onLaptop = (rig: CommandRig) =>
      withEnvironment(laptop, () => body({ ...rig, directory }));
    return withEnvironment({ CHASQUI_CA: ca }, () => withCommands(onLaptop, settings));
  });
}
