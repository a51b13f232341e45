/** Whether a file's path shows that it holds no data: a PID file, a lock, a socket, or the counters of a JVM. */
export function isRuntimeFile(path: string): boolean {
  return /\.(pid|lock|lck|sock|socket)$|\/hsperfdata_/.test(path);
}
