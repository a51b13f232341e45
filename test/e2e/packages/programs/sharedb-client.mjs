import { Connection } from 'sharedb/lib/client/index.js';
import { WebSocket } from 'ws';

/** Connects again whenever its connection breaks, as ShareDB's guide shows. */
export function join() {
  const connect = () => {
    const socket = new WebSocket('ws://server:8080', { handshakeTimeout: 2000 });
    socket.on('error', () => {});
    socket.on('close', () => setTimeout(() => connection.bindToSocket(connect()), 500));
    return socket;
  };
  const connection = new Connection(connect());
  return connection.get('counters', 'one');
}
