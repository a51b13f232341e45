import assert from 'node:assert/strict';
import { test } from 'momus/test';
import { connect } from 'mqtt';

const join = (clientId) =>
  connect('mqtt://broker', { clientId, clean: false, keepalive: 2, connectTimeout: 2000 });

test.each(5)('mqtt and aedes: with QoS 1 all that was sent arrives', async (tools) => {
  const { host, faults, sleep, random } = tools;
  await host('broker').start('mqtt');
  const [sensor, screen] = ['sensor', 'screen'].map((name) => host(name).run(join, name));
  for (const client of [sensor, screen]) client.on('error', () => {});
  const heard = new Set();
  screen.on('message', (_, text) => heard.add(Number(text)));
  await screen.subscribeAsync('temperature', { qos: 1 });
  const measure = async () => {
    for (let n = 0; n < 20; n++) {
      sensor.publish('temperature', `${n}`, { qos: 1 });
      await sleep(random(500));
    }
  };
  await Promise.all([faults({ for: '8 s', reconnect: ['sensor', 'screen'] }), measure()]);
  await sleep('60 s');
  assert.equal(heard.size, 20);
});
