import { createServer } from 'node:net';
import { Aedes } from 'aedes';
import persistence from './patched.mjs';

const aedes = await Aedes.createBroker({ persistence: persistence() });
createServer(aedes.handle).listen(1883);
