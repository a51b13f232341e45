import { Repo } from '@automerge/automerge-repo';
import { WebSocketServerAdapter } from '@automerge/automerge-repo-network-websocket';
import { WebSocketServer } from 'ws';

const network = [new WebSocketServerAdapter(new WebSocketServer({ port: 8080 }))];
new Repo({ peerId: 'server', network, sharePolicy: async () => true });
