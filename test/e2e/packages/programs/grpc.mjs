import { Server, ServerCredentials } from '@grpc/grpc-js';
import { counter } from './grpc-service.mjs';

const seen = new Set();
const server = new Server();
server.addService(counter, {
  add({ request }, answer) {
    seen.add(request);
    answer(null, seen.size);
  },
});
server.bindAsync('0.0.0.0:50051', ServerCredentials.createInsecure(), (error) => {
  if (error) throw error;
});
