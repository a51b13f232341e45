import { connect } from 'node:net';

/** Whether a TCP connection to the address succeeds within `timeoutMs`. */
export function listens(host: string, port: number, timeoutMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: timeoutMs });
    const finish = (isListening: boolean) => () => {
      socket.destroy();
      resolve(isListening);
    };
    socket.on('connect', finish(true)).on('error', finish(false)).on('timeout', finish(false));
  });
}
