import type { UpstreamBug } from '../toolkit.ts';

/** These have no versions, because zkServer.sh prints none. Their messages identify them. */
export const UPSTREAM_BUGS: readonly UpstreamBug[] = [
  {
    about: 'a server that is killed after it has saved a snapshot from the leader does not start again',
    link: 'https://github.com/apache/zookeeper/pull/1109',
    anomalies: ['crashed'],
    message: /The current epoch, \w+, is older than the last zxid/,
    after: ['kill', 'power loss'],
    without: ['corruption'],
  },
  {
    about: 'the first snapshot is not synced, so a new follower does not start after a power loss',
    link: 'found/servers/zookeeper',
    anomalies: ['crashed'],
    message: /No snapshot found, but there are log entries/,
    after: ['power loss'],
    without: ['corruption'],
  },
  {
    about: 'recovery does not sync the last log file, so a later power loss leaves a gap in the log',
    link: 'found/servers/zookeeper-log-gap',
    anomalies: ['crashed'],
    message: /Committed proposal cached out of order/,
    after: ['power loss'],
    without: ['corruption', 'disk error', 'full disk'],
  },
];
