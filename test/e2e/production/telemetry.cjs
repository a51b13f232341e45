// Loaded before the service, so that OpenTelemetry and Sentry can instrument its modules.
const { getNodeAutoInstrumentations } = require('@opentelemetry/auto-instrumentations-node');
const { NodeSDK } = require('@opentelemetry/sdk-node');
const Sentry = require('@sentry/node');

process.env.OTEL_EXPORTER_OTLP_ENDPOINT = 'http://collector';
process.env.OTEL_METRICS_EXPORTER = 'otlp';
process.env.OTEL_METRIC_EXPORT_INTERVAL = '4000';
process.env.OTEL_METRIC_EXPORT_TIMEOUT = '4000';
// The detectors of cloud providers would query their metadata services.
process.env.OTEL_NODE_RESOURCE_DETECTORS = 'env,host,os,process';
new NodeSDK({ instrumentations: [getNodeAutoInstrumentations()] }).start();
Sentry.init({ dsn: 'http://key@collector/1', skipOpenTelemetrySetup: true });
