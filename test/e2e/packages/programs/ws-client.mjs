import { WebSocket } from 'ws';

/** Somebody in a chat. Connects again when the connection breaks or is silent, and then says again what it hasn't heard itself. */
export function chat(name) {
  const heard = [];
  const unheard = new Set();
  let socket;
  function connect() {
    socket = new WebSocket('ws://chat:8080', { handshakeTimeout: 2000 });
    const impatience = setInterval(() => unheard.size > 0 && socket.terminate(), 3000);
    socket.on('error', () => {});
    socket.on('open', () => {
      socket.send(JSON.stringify({ has: heard.length }));
      for (const id of unheard) socket.send(JSON.stringify({ id }));
    });
    socket.on('message', (data) => {
      const { number, id } = JSON.parse(data);
      heard[number] = id;
      unheard.delete(id);
    });
    socket.on('close', () => {
      clearInterval(impatience);
      setTimeout(connect, 500);
    });
  }
  connect();
  return {
    heard,
    say(text) {
      const id = `${name}: ${text}`;
      unheard.add(id);
      if (socket.readyState === WebSocket.OPEN) socket.send(JSON.stringify({ id }));
    },
  };
}
