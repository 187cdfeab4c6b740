// `npm run check-pins`: compares the Node of each archive with the npm registry, and the ZooKeeper
// of the deployment files with Apache's downloads. It exits with 1 if a pin differs from the newest
// release of its series, and prints what to write instead.
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { parseArgs, promisify } from 'node:util';
import { nodePackages, type Platform, platforms } from './node-binaries.ts';

interface Pin {
  readonly place: string;
  readonly pinned: string;
  readonly newest: string;
}

const checksumFile = 'deploy/provision/zookeeper.sha512';
const filesWithImage = ['deploy/compose.yaml', 'deploy/kubernetes/cluster.yaml'];

/** The highest of `versions` that begins with `series`, such as `3.9`. */
function newestOf(series: string, versions: readonly string[], source: string): string {
  const newest = versions
    .filter((version) => version.startsWith(`${series}.`) && /^[\d.]+$/.test(version))
    .sort(new Intl.Collator('en', { numeric: true }).compare)
    .at(-1);
  if (newest === undefined) {
    throw new Error(`${source} lists no release of the series ${series}.`);
  }
  return newest;
}

async function nodePin(platform: Platform): Promise<Pin> {
  const { name, version, integrity } = nodePackages[platform];
  const [series = ''] = version.split('.');
  const view = ['view', `${name}@${series}`, 'version', 'dist.integrity', '--json'];
  const { stdout } = await promisify(execFile)('npm', view);
  // npm prints a single release without the array.
  const releases: Record<'version' | 'dist.integrity', string>[] = [JSON.parse(stdout)].flat();
  const checksums = new Map(releases.map((one) => [one.version, one['dist.integrity']]));
  const newest = newestOf(series, [...checksums.keys()], name);
  return {
    place: `deploy/release/node-binaries.ts, ${platform}`,
    pinned: `${version} ${integrity}`,
    newest: `${newest} ${checksums.get(newest)}`,
  };
}

async function download(url: string): Promise<string> {
  const response = await fetch(url).catch((error: Error) => {
    throw new Error(`${url} is unreachable: ${error.cause ?? error}`);
  });
  if (!response.ok) {
    throw new Error(`${url} responds with status ${response.status}.`);
  }
  return response.text();
}

async function zooKeeperPins(apache: string): Promise<Pin[]> {
  const pinnedLine = readFileSync(checksumFile, 'utf8').trim();
  const series = /zookeeper-(\d+\.\d+)/.exec(pinnedLine)![1]!;
  const index = `${apache}/zookeeper/`;
  const links = (await download(index)).matchAll(/href="zookeeper-([^"/]+)/g);
  const newest = newestOf(series, links.map((link) => link[1]!).toArray(), index);

  const archive = `apache-zookeeper-${newest}-bin.tar.gz`;
  const [checksum] = (await download(`${index}zookeeper-${newest}/${archive}.sha512`)).split(/\s/);
  const images = filesWithImage.map((file) => ({
    place: file,
    pinned: /image: (zookeeper:\S+)/.exec(readFileSync(file, 'utf8'))![1]!,
    newest: `zookeeper:${newest}`,
  }));
  return [
    { place: checksumFile, pinned: pinnedLine, newest: `${checksum}  ${archive}` },
    ...images,
  ];
}

async function checkPins(): Promise<void> {
  const { values } = parseArgs({
    options: { apache: { type: 'string', default: 'https://downloads.apache.org' } },
  });
  const pins = await Promise.all([...platforms.map(nodePin), zooKeeperPins(values.apache)]);

  for (const { place, pinned, newest } of pins.flat()) {
    if (pinned === newest) {
      console.log(`ok        ${place}`);
    } else {
      console.log(`outdated  ${place}\n  pinned: ${pinned}\n  newest: ${newest}`);
      process.exitCode = 1;
    }
  }
}

await checkPins().catch((error: Error) => {
  console.error(`${error.message}\nusage: npm run check-pins -- [--apache URL]`);
  process.exitCode = 2;
});
