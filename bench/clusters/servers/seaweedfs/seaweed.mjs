// SeaweedFS: three masters, three volume servers (two copies, fsync), and filers that share an etcd store.
import { CONNECTION_ERRORS, failedBy, startRoles } from 'momus/servers';

const of = (nodes, role) => nodes.filter((node) => node.role === role);
const json = async (url) => (await fetch(url, { signal: AbortSignal.timeout(5000) })).json();
const status = ({ address }) => json(`http://${address}:9333/cluster/status`);

function command(node, nodes) {
  const masters = of(nodes, 'master')
    .map(({ address }) => `${address}:9333`)
    .join();
  const weed = ['weed', '-logtostderr=true', `-config_dir=${node.home}`, node.role, `-ip=${node.address}`];
  const url = `http://${node.address}:2379`;
  switch (node.role) {
    case 'etcd':
      return [
        'etcd',
        `--data-dir=${node.data}/etcd`,
        `--listen-client-urls=${url}`,
        `--advertise-client-urls=${url}`,
      ];
    case 'master':
      return [
        ...weed,
        `-mdir=${node.data}`,
        `-peers=${masters}`,
        '-defaultReplication=001',
        '-volumeSizeLimitMB=16',
        '-telemetry=false',
      ];
    case 'volume':
      return [...weed, `-dir=${node.data}`, `-mserver=${masters}`, '-max=30', '-preStopSeconds=0'];
    case 'filer':
      return [...weed, `-master=${masters}`];
  }
}

function client(nodes, workload) {
  let base;
  async function get(path) {
    const response = await fetch(`${base}${path}`, { headers: { accept: 'application/json' } });
    const text = await response.text();
    if (response.status === 404) return null;
    if (!response.ok) throw new Error(`${response.status} ${text}`);
    return JSON.parse(text);
  }
  async function put(path, value) {
    const response = await fetch(`${base}${path}?fsync=true`, { method: 'PUT', body: String(value) });
    const text = await response.text();
    if (!response.ok) throw new Error(`${response.status} ${text}`);
  }
  async function readSet() {
    const listing = await get('/set/?limit=10000');
    // The directory exists since the bootstrap. The filer answers 404 to any error of a listing.
    if (listing === null) throw new Error('404 for an existing directory');
    const values = await Promise.all((listing.Entries ?? []).map(({ FullPath }) => get(FullPath)));
    return values.filter((value) => value !== null);
  }
  return {
    async open(id) {
      base = `http://${nodes.find((node) => node.id === id).address}:8888`;
    },
    async invoke({ f, key, value }) {
      try {
        if (f === 'read')
          return { type: 'ok', value: workload === 'set' ? await readSet() : await get(`/r/${key}`) };
        await put(f === 'add' ? `/set/${value}` : `/r/${key}`, value);
        return { type: 'ok' };
      } catch (error) {
        return failedBy(error, CONNECTION_ERRORS, { reads: f === 'read' });
      }
    },
    async close() {},
  };
}

export const system = {
  name: 'seaweed',
  about: 'SeaweedFS files through a filer',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: ['progress'] },
  serves: { register: ['read', 'write'], set: ['add', 'read'] },
  slowStart: true,
  worlds: ['virtual', 'linux'],
  deploy: ({ workload }) => ({
    roles: {
      etcd: { nodes: 1, dependency: true },
      master: { nodes: 3, leader: true, tolerates: 'minority' },
      volume: { nodes: 3, stores: true },
      filer: { nodes: 1, clients: true },
    },
    requires: [
      { binary: 'weed', package: 'seaweedfs', source: 'conda-forge' },
      { binary: 'etcd', package: 'etcd-server' },
    ],
    mayEnd: [{ says: /failed to initialize store for etcd/, because: 'a filer needs etcd when it starts' }],
    startsWithin: 90e9,
    defaults: { rate: 5, timeLimit: 20e9, settle: 10e9 },
    files: (node, nodes) =>
      node.role === 'filer'
        ? {
            'filer.toml': `[leveldb2]\nenabled = false\n[etcd]\nenabled = true\nservers = "${of(nodes, 'etcd')[0].address}:2379"\ntimeout = "3s"\n`,
          }
        : {},
    processes: (node, nodes) => [{ name: node.role, command: command(node, nodes) }],
    async bootstrap(cluster) {
      await startRoles(cluster);
      // A new leader creates no volumes for 15 s.
      const base = `http://${of(cluster.nodes, 'filer')[0].address}:8888`;
      await (await fetch(`${base}/set/`, { method: 'POST' })).text();
      await (await fetch(`${base}/warm?fsync=true`, { method: 'PUT', body: 'x' })).text();
      await new Promise((resolve) => setTimeout(resolve, 16000));
    },
    async ready(node, { nodes }) {
      if (node.role === 'etcd') return (await json(`http://${node.address}:2379/health`)).health === 'true';
      if (node.role === 'master') return Boolean((await status(node)).Leader);
      if (node.role === 'filer') return (await fetch(`http://${node.address}:8888/healthz`)).ok;
      const views = await Promise.allSettled(
        of(nodes, 'master').map(({ address }) => json(`http://${address}:9333/dir/status`)),
      );
      return JSON.stringify(views).includes(`${node.address}:8080`);
    },
    leads: async (node) => (await status(node)).IsLeader === true,
    newClient: ({ nodes }) => client(nodes, workload),
  }),
};
