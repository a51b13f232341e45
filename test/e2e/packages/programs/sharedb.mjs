import WebSocketJSONStream from '@teamwork/websocket-json-stream';
import ShareDB from 'sharedb';
import { WebSocketServer } from 'ws';

const backend = new ShareDB();
new WebSocketServer({ port: 8080 }).on('connection', (socket) => {
  backend.listen(new WebSocketJSONStream(socket));
});
