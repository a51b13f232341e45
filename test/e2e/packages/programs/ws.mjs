import { WebSocketServer } from 'ws';

// A chat with a memory: whoever connects says how many lines it has, and is sent the others.
const lines = [];
const server = new WebSocketServer({ port: 8080 });
server.on('connection', (socket) => {
  const tell = (client, number) => client.send(JSON.stringify({ number, id: lines[number] }));
  socket.on('error', () => {});
  socket.on('message', (data) => {
    const { has, id } = JSON.parse(data);
    if (has !== undefined) {
      for (let number = has; number < lines.length; number++) tell(socket, number);
    } else if (!lines.includes(id)) {
      lines.push(id);
      for (const client of server.clients) tell(client, lines.length - 1);
    }
  });
});
