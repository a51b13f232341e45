/** Any fault that can separate a primary from its replicas, or restart a server. */
export const FAILOVER_CAUSES: readonly string[] = [
  'partition',
  'slow links',
  'connection reset',
  'pause',
  'slow disk',
  'kill',
  'power loss',
  'restart',
  'upgrade',
  'disk error',
  'full disk',
  'clock skew',
];
