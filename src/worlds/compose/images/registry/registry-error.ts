/** A request that a registry rejected, or that did not reach it. */
export class RegistryError extends Error {}

/** A request that did not get past the proxy. */
export class ProxyError extends RegistryError {}

/** Wraps a connection error in a `RegistryError` that names the host. */
export function asRegistryError(error: unknown, host: string): RegistryError {
  if (error instanceof RegistryError) return error;
  const { message, cause } = error as Error;
  const reason = (cause as NodeJS.ErrnoException | undefined)?.message || message;
  return new RegistryError(`${host} can't be reached: ${reason}`, { cause: error });
}
