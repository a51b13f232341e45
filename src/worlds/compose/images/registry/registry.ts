import { createHash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { STATUS_CODES } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { MAX_MANIFEST_BYTES } from '../archives/blob.ts';
import { digestOf } from '../digest.ts';
import type { Descriptor } from '../manifest.ts';
import type { ImageReference } from '../reference.ts';
import { addressesOf } from './addresses.ts';
import { asRegistryError, ProxyError, RegistryError } from './registry-error.ts';
import { headerOf, RegistryClient, type Reply } from './request.ts';
import { authorize } from './tokens.ts';

const MANIFEST_MEDIA_TYPES = [
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.oci.image.manifest.v1+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
  'application/vnd.docker.distribution.manifest.v2+json',
].join(', ');

/** Maximum number of redirects. Registries often serve layers from another host. */
const MAX_REDIRECTS = 5;

/**
 * Maximum number of attempts per transfer. The HTTP client first tries to resume a broken download, but not every
 * server supports range requests, so each attempt starts from the beginning.
 */
const ATTEMPTS = 3;

/** A response, and the URL that sent it after any redirects. */
type FinalResponse = readonly [response: Reply, url: URL];

/** A client for one repository of a registry (OCI distribution specification, pull). */
export class Repository {
  private readonly reference: ImageReference;
  /** The base URLs to try. The first URL that responds is used for all later requests. */
  private addresses: readonly string[];
  /** The `Authorization` header for each origin that has required one. */
  private readonly authorizations = new Map<string, string>();

  private readonly client = new RegistryClient();

  /** `mirror` is a server to use instead of the registry. The registry's credentials are never sent to a mirror. */
  constructor(reference: ImageReference, mirror?: URL) {
    this.reference = mirror === undefined ? reference : { ...reference, registry: mirror.host };
    this.addresses =
      mirror === undefined ? addressesOf(reference.registry) : [mirror.href.replace(/\/$/, '')];
  }

  close(): Promise<void> {
    return this.client.close();
  }

  /** Gets a manifest by its tag or digest. Rejects with a `RegistryError`. */
  async manifest(tagOrDigest: string): Promise<{ readonly text: Buffer; readonly digest: string }> {
    const [response, text] = await this.withRetries(async () => {
      const reply = await this.get(`manifests/${tagOrDigest}`, { accept: MANIFEST_MEDIA_TYPES });
      return [reply, await readAll(reply)] as const;
    });
    const digest = digestOf(text);
    const expectedDigest = tagOrDigest.includes(':')
      ? tagOrDigest
      : headerOf(response, 'docker-content-digest');
    if (expectedDigest !== undefined && expectedDigest !== digest)
      throw new RegistryError(`the registry sent a manifest that is not ${expectedDigest} but ${digest}`);
    return { text, digest };
  }

  /** Fetches a small blob, such as a configuration, and verifies its digest. */
  async text({ digest }: Descriptor): Promise<Buffer> {
    const text = await this.withRetries(async () => readAll(await this.get(`blobs/${digest}`)));
    if (digestOf(text) !== digest)
      throw new RegistryError(`the registry sent data that does not match ${digest}`);
    return text;
  }

  /** Downloads a blob to a file and verifies its digest. */
  download(part: Descriptor, file: string): Promise<void> {
    return this.withRetries(() => this.downloadOnce(part, file));
  }

  private async withRetries<T>(transfer: () => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await transfer();
      } catch (error) {
        // Do not retry local file errors, such as a full disk.
        if (/^(open|writev?|close)$/.test((error as NodeJS.ErrnoException).syscall ?? '')) throw error;
        if (error instanceof RegistryError || attempt === ATTEMPTS)
          throw asRegistryError(error, this.reference.registry);
      }
    }
  }

  private async downloadOnce({ digest, size }: Descriptor, file: string): Promise<void> {
    const { body } = await this.get(`blobs/${digest}`);
    const hash = createHash('sha256');
    let bytes = 0;
    const checked = async function* (parts: AsyncIterable<Uint8Array>) {
      for await (const part of parts) {
        bytes += part.length;
        if (bytes > size)
          throw new RegistryError(`the registry sent more than the ${size} bytes of ${digest}`);
        hash.update(part);
        yield part;
      }
    };
    await pipeline(body, checked, createWriteStream(file));
    // The connection may have ended early.
    if (bytes < size) throw new Error(`only ${bytes} of ${size} bytes of ${digest} were received`);
    if (`sha256:${hash.digest('hex')}` !== digest)
      throw new RegistryError(`the registry sent data that does not match ${digest}`);
  }

  /** Sends a request, and authenticates if the server requires it. */
  private async get(path: string, headers: Readonly<Record<string, string>> = {}): Promise<Reply> {
    const target = `/v2/${this.reference.repository}/${path}`;
    const [first, { origin, host }] = await this.sendToAnyAddress(target, headers);
    let response = first;
    const challenge = headerOf(response, 'www-authenticate');
    if (response.statusCode === 401 && challenge !== undefined) {
      await response.body.dump();
      // The target of a redirect chooses its own token server, which must not get the registry's credentials.
      const isRegistryOrigin = this.addresses.some((address) => new URL(address).origin === origin);
      const reference = isRegistryOrigin ? this.reference : { ...this.reference, registry: host };
      this.authorizations.set(origin, await authorize(challenge, reference, [origin], this.client));
      [response] = await this.sendToAnyAddress(target, headers);
    }
    if (response.statusCode === 200) return response;
    throw new RegistryError(await describeErrorResponse(response, this.reference));
  }

  private async sendToAnyAddress(
    target: string,
    headers: Readonly<Record<string, string>>,
  ): Promise<FinalResponse> {
    const errors: unknown[] = [];
    for (const address of this.addresses) {
      try {
        const result = await this.sendFollowingRedirects(new URL(address + target), headers);
        this.addresses = [address];
        return result;
      } catch (error) {
        // Try the next address after a proxy error too: a proxy usually cannot reach a local registry, and plain HTTP
        // to loopback bypasses it.
        if (error instanceof RegistryError && !(error instanceof ProxyError)) throw error;
        errors.push(error);
      }
    }
    const reason = errors.find((error) => error instanceof ProxyError) ?? errors.at(-1);
    throw asRegistryError(reason, this.reference.registry);
  }

  private async sendFollowingRedirects(
    first: URL,
    headers: Readonly<Record<string, string>>,
  ): Promise<FinalResponse> {
    let url = first;
    for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      const authorization = this.authorizations.get(url.origin);
      const response = await this.client.send(url, {
        headers: {
          ...headers,
          // Blobs are already compressed, and their digests cover the bytes as sent.
          'accept-encoding': 'identity',
          ...(authorization !== undefined && { authorization }),
        },
      });
      const location = headerOf(response, 'location');
      if (response.statusCode < 300 || response.statusCode >= 400 || location === undefined)
        return [response, url];
      await response.body.dump();
      const next = new URL(location, url);
      if (next.protocol !== 'https:' && first.protocol === 'https:')
        throw new RegistryError(`${first.host} redirects to ${next.origin}, which is not encrypted`);
      url = next;
    }
    throw new RegistryError(`${first.host} redirects more than ${MAX_REDIRECTS} times`);
  }
}

async function readAll({ body }: Reply): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of body as AsyncIterable<Uint8Array>) {
    size += part.length;
    if (size > MAX_MANIFEST_BYTES) throw new RegistryError('the registry sent a manifest that is too large');
    parts.push(part);
  }
  return Buffer.concat(parts);
}

/** Formats a registry's error response, with advice. */
async function describeErrorResponse(response: Reply, { registry, short }: ImageReference): Promise<string> {
  const text = (await readAll(response).catch(() => Buffer.alloc(0))).toString();
  let reason = STATUS_CODES[response.statusCode] ?? '';
  try {
    const { errors } = JSON.parse(text) as { errors: readonly { code: string; message?: string }[] };
    reason = errors.map(({ code, message }) => message || code).join('; ') || reason;
  } catch {}
  const status = `${registry} answers ${response.statusCode}${reason === '' ? '' : ` (${reason})`}`;
  if (response.statusCode === 404) return `${status}: it has no such image`;
  // Docker Hub also returns these statuses for images that do not exist.
  if (response.statusCode === 401 || response.statusCode === 403)
    return `${status}: ${short} does not exist there, or needs docker login`;
  return status;
}
