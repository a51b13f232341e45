import { Server } from 'socket.io';

// Counts what clients say, each thing once.
const seen = new Set();
new Server(3000).on('connection', (socket) => {
  socket.on('add', (id, answer) => {
    seen.add(id);
    answer();
  });
  socket.on('count', (answer) => answer(seen.size));
});
