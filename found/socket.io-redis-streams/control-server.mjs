import { createClient } from 'redis';
import { Server } from 'socket.io';
import { createAdapter } from './patched.mjs';

const redisClient = createClient({ url: 'redis://redis' }).on('error', () => {});
await redisClient.connect();
const io = new Server({ adapter: createAdapter(redisClient) });
io.on('connection', (socket) => socket.on('chat', (text) => io.emit('chat', text)));
io.listen(3000);
