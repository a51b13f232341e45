import { setupWSConnection } from '@y/websocket-server/utils';
import { WebSocketServer } from 'ws';

new WebSocketServer({ port: 1234 }).on('connection', setupWSConnection);
