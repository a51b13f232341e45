import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { programClient } from 'momus/servers';

const JARS = ['slf4j-simple', 'zookeeper', 'jackson-databind', 'jackson-core', 'jackson-annotations'];
const CLASS_PATH = ['.', ...JARS.map((name) => `/usr/share/java/${name}.jar`)].join(':');
const JAVA = ['java', '-Xmx128m', '-XX:TieredStopAtLevel=1', '-cp', CLASS_PATH];
const SETTINGS = [
  'clientPort=2181',
  'tickTime=500',
  'initLimit=10',
  'syncLimit=2',
  'preAllocSize=1024',
  'admin.enableServer=false',
];

function status({ address }) {
  const socket = connect(2181, address);
  socket.write('srvr');
  return text(socket);
}

export const system = {
  name: 'zookeeper-java',
  about: "Debian's ZooKeeper, with its Java client",
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { set: ['add', 'read'] },
  worlds: ['virtual', 'linux'],
  slowStart: true,
  deploy: () => ({
    nodes: { default: 3, min: 3, max: 5 },
    startsWithin: 60e9,
    keepsSetUp: true,
    files: ({ data }, nodes) => ({
      'zoo.cfg': [
        ...SETTINGS,
        `dataDir=${data}`,
        ...nodes.map(({ number, address }) => `server.${number}=${address}:2888:3888`),
      ].join('\n'),
    }),
    processes: ({ data, number }) => [
      {
        name: 'zookeeper',
        command: [
          'sh',
          '-c',
          `echo ${number} > "$0"/myid && exec "$@" org.apache.zookeeper.server.quorum.QuorumPeerMain ./zoo.cfg`,
          data,
          ...JAVA,
        ],
      },
    ],
    ready: async (node) => /Mode: /.test(await status(node)),
    leads: async (node) => /Mode: leader/.test(await status(node)),
    newClient: programClient([...JAVA, 'Driver'], { shared: true }),
  }),
};
