// The *block* is a drop-in that keeps systemd from starting a node while a restore is unfinished.
import type { Server } from '../inspect-server.ts';
import { base64 } from '../remote-shell.ts';

const blockPath = '/etc/systemd/system/chasqui.service.d/unfinished-restore.conf';
const blockText = `# provision.sh is restoring a backup. If that was interrupted, run its command restore again.
[Unit]
AssertPathExists=!${blockPath}
`;

export async function blockNode({ remote }: Server): Promise<void> {
  await remote.step('put_file', blockPath, '644', base64(blockText), '');
  await remote.run('systemctl daemon-reload');
}

export async function unblockNode({ remote }: Server): Promise<void> {
  await remote.run(`rm -f ${blockPath}; sync --file-system /etc; systemctl daemon-reload`);
}
