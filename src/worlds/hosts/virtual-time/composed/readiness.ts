import { NOT_READY } from '../../../../../histories/recorded-texts.ts';
import type { Signals } from '../../../../core/function-test/templates/signals.ts';
import { formatDuration, MILLISECOND, type Nanos, SECOND } from '../../../../core/world/nanos.ts';
import { AwaitedPorts } from '../../../compose/host/awaited-ports.ts';
import type { Health } from '../../../compose/host/container.ts';
import type { PlannedService } from '../../../compose/host/plan.ts';
import { START_TIMEOUT } from '../../../compose/stack.ts';
import { exitCodeText, refusalsText } from '../../../servers/unexpected-exit.ts';
import { isLoopback } from '../../../sim/sockets/address.ts';
import type { Readiness } from '../../../traced/readiness-watch.ts';
import { checkHealth, dockerSchedule, eagerSchedule, type RunCommand } from './health-check.ts';

/** How long to wait for a service that lists no port. It may be a background worker, which never listens. */
const LISTEN_TIMEOUT: Nanos = 10 * SECOND;

/**
 * Returns how long a service may take to become ready. Its health check gets at least the time that Docker would give
 * it.
 */
export function readyWithin(health: Health | null): Nanos {
  if (health === null) return START_TIMEOUT;
  const { startPeriod, startInterval, retries, interval, timeout } = health;
  const unhealthyAfter =
    startPeriod + (startPeriod > 0 ? startInterval : 0) + retries * interval + timeout * MILLISECOND;
  return Math.max(START_TIMEOUT, unhealthyAfter);
}

/** Extends a readiness check, so that a service's first start also ends when a suite signals that its setup is complete. */
export function readyOnceSetUp(readiness: Readiness, signals: Signals): Readiness {
  let isStarting = true;
  return (start) => {
    const { machine } = start;
    const ready = () => {
      isStarting &&= start.isOver();
      start.ready();
    };
    if (isStarting) signals.whenSetUp(() => machine.at(machine.now, ready));
    return readiness(start);
  };
}

/** A service is ready when its health check passes or, without one, when its ports accept connections. A job is ready when it has exited. */
export function readinessOf({ container, isJob, isAwaited }: PlannedService, run: RunCommand): Readiness {
  const { service, health, exposed } = container;
  const ports = service.ports.filter(({ protocol }) => protocol === 'tcp').map(({ target }) => target);
  const awaited = new AwaitedPorts(ports);
  const limit = readyWithin(health);
  let wasHealthy = false;
  return (start) => {
    const { machine, lastEnd, since } = start;
    const startTime = machine.now;
    let reason =
      lastEnd === null
        ? ''
        : `: it has ended with ${exitCodeText(lastEnd.code)}, ${lastEnd.error}${refusalsText(lastEnd.error, lastEnd.refused)}`;
    machine.at(Math.max(startTime, since + limit), () =>
      start.fail(`${service.name} is ${NOT_READY} after ${formatDuration(limit)}${reason}`),
    );
    if (isJob) return () => {};
    if (health !== null) {
      const ready = () => {
        wasHealthy = true;
        start.ready();
      };
      checkHealth(health, {
        start: { ...start, ready },
        run,
        // Poll eagerly after a restart. With a long interval, the system would settle before the test continues, which hides bugs.
        schedule: wasHealthy ? eagerSchedule : dockerSchedule(health),
        onFailure(how, isUnhealthy) {
          reason = `: its health check ${how}`;
          // `docker compose up` gives up on an unhealthy dependency. Any other service may still recover.
          if (isUnhealthy && isAwaited && !wasHealthy)
            start.fail(`${service.name} is unhealthy after ${health.retries} failed checks${reason}`);
        },
      });
      return () => {};
    }
    const openPorts = () => machine.network.ports.owned().filter(({ address }) => !isLoopback(address));
    const isOpen = (port: number) => openPorts().some((claim) => claim.port === port);
    const checkPorts = () => {
      if (start.isOver()) return;
      if (ports.length === 0) {
        // Many Compose files publish no port for an internal service. Wait for a port that its image exposes, or else for any port.
        if (exposed.length > 0 ? exposed.some(isOpen) : openPorts().length > 0) start.ready();
        return;
      }
      const missing = awaited.missing(isOpen, machine.now - startTime);
      if (missing === undefined) start.ready();
      else reason = `: nothing listens on its port ${missing}`;
    };
    machine.at(startTime, checkPorts);
    if (ports.length === 0) machine.at(startTime + LISTEN_TIMEOUT, () => start.ready());
    else for (const time of awaited.timeouts) machine.at(startTime + time, checkPorts);
    return checkPorts;
  };
}
