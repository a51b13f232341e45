// An MQTT broker on port 1883, which keeps its data in memory. This program runs on a simulated machine.
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { join } from 'node:path';

const { Aedes } = createRequire(join(process.cwd(), 'test'))('aedes');
const broker = await Aedes.createBroker();
createServer(broker.handle).listen(1883);
