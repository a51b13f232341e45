import { ANY, ANY6, isVersion6 } from './address.ts';

/** A socket's reservation of a port, on one local address or on a wildcard address. */
export interface Claim<Owner> {
  readonly address: string;
  readonly port: number;
  /** Whether an IPv6 socket rejects IPv4 (IPV6_V6ONLY). */
  readonly only6: boolean;
  /** Whether the port is reserved even while the socket is not listening, as without SO_REUSEADDR. */
  exclusive?: boolean;
  owner: Owner | null;
}

/** The range of ephemeral ports (`ip_local_port_range`). */
const EPHEMERAL_START = 32_768;
const EPHEMERAL_END = 61_000;

/** The bound ports of a machine, for one protocol. */
export class Ports<Owner> {
  private readonly claims = new Map<number, Claim<Owner>[]>();
  private next = EPHEMERAL_START;
  /** An address and port that is intercepted, as by a packet filter rule. Other sockets may still bind it, but receive none of its packets. */
  private redirected: Claim<Owner> | null = null;

  /** Reserves a port, or any free port for 0. Returns null if `conflicts` is true for an overlapping claim. */
  claim(
    address: string,
    port: number,
    only6: boolean,
    conflicts: (other: Claim<Owner>) => boolean,
  ): Claim<Owner> | null {
    const free = port === 0 ? this.freePort() : port;
    if (free === null) return null;
    const claim: Claim<Owner> = { address, port: free, only6, owner: null };
    if (this.overlapping(claim).some(conflicts)) return null;
    const others = this.claims.get(free);
    if (others === undefined) this.claims.set(free, [claim]);
    else others.push(claim);
    return claim;
  }

  release(claim: Claim<Owner>): void {
    const remaining = (this.claims.get(claim.port) ?? []).filter((other) => other !== claim);
    if (remaining.length > 0) this.claims.set(claim.port, remaining);
    else this.claims.delete(claim.port);
  }

  /** Returns the other claims on the same port whose addresses overlap with the address of `claim`. */
  overlapping(claim: Claim<Owner>): Claim<Owner>[] {
    const others = this.claims.get(claim.port) ?? [];
    return others.filter(
      (other) => other !== claim && (covers(other, claim.address) || covers(claim, other.address)),
    );
  }

  /** Redirects the packets for a claim's address and port to its owner. This survives a power loss. */
  redirect(claim: Claim<Owner>): void {
    this.redirected = claim;
  }

  /** Returns the claims that match this address and port and have an owner. Exact matches precede wildcards. */
  at(address: string, port: number): Claim<Owner>[] {
    const { redirected } = this;
    if (redirected?.port === port && redirected.address === address) return [redirected];
    const claims = this.claims.get(port);
    if (claims === undefined) return [];
    const matching = claims.filter((claim) => claim.owner !== null && covers(claim, address));
    return matching.sort((a, b) => Number(b.address === address) - Number(a.address === address));
  }

  /** All claims that have an owner. */
  owned(): Claim<Owner>[] {
    return [...this.claims.values()].flat().filter(({ owner }) => owner !== null);
  }

  /** Frees all ports. Returns their owners. */
  clear(): Owner[] {
    const owners = this.owned().map(({ owner }) => owner!);
    this.claims.clear();
    return owners;
  }

  private freePort(): number | null {
    for (let tried = EPHEMERAL_START; tried < EPHEMERAL_END; tried++) {
      const port = this.next++;
      if (this.next === EPHEMERAL_END) this.next = EPHEMERAL_START;
      if (!this.claims.has(port)) return port;
    }
    return null;
  }
}

/** Whether a claim receives the packets for the address `other`, either exactly or through a wildcard. */
function covers({ address, only6 }: Claim<unknown>, other: string): boolean {
  if (address === other || address === ANY6) return address === other || isVersion6(other) || !only6;
  return address === ANY && !isVersion6(other);
}
