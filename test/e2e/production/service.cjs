// A service with metrics, traces, error reports and logs. Its arguments name the native packages with which it hashes passwords.
require('./telemetry.cjs');
const Sentry = require('@sentry/node');
const express = require('express');
const pino = require('pino');
const { collectDefaultMetrics, register } = require('prom-client');

const hashers = process.argv.slice(2).map((name) => require(name));
const log = pino({ transport: { target: 'pino-pretty', options: { colorize: false } } });
collectDefaultMetrics();

express()
  .get('/metrics', async (_, response) => response.send(await register.metrics()))
  .post('/users/:name', async ({ params: { name } }, response) => {
    log.info(`signed up ${name}`);
    Sentry.captureException(new Error(`no welcome mail for ${name}`));
    response.json(await Promise.all(hashers.map(({ hash, genSaltSync }) => hash(name, genSaltSync?.()))));
  })
  .listen(80);
