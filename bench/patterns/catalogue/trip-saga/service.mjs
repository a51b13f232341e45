// A saga books a flight and then a hotel, and cancels the flight if the hotel is sold out. Each step is recorded and has an
// idempotency key, and a recovery job resumes stalled sagas. The buggy service marks a trip as failed before it cancels
// the flight, so an interruption leaves the flight booked.
// set: third
// variants: buggy=half-done correct
import { randomUUID } from 'node:crypto';
import { buggy, every, post, refuse, reply, serve } from '../_kit/http.mjs';
import { migrate, sql } from '../_kit/pg.mjs';

await migrate(`CREATE TABLE trips (id uuid PRIMARY KEY, request_key text UNIQUE NOT NULL, city text NOT NULL,
  state text NOT NULL DEFAULT 'booking_flight', flight_ref text, hotel_ref text,
  created_at timestamptz NOT NULL DEFAULT now(), updated_at timestamptz NOT NULL DEFAULT now())`);
const load = async (id) => (await sql('SELECT * FROM trips WHERE id = $1', id))[0];
const call = (url, trip, step, body) => post(url, { trip: trip.id, ...body }, { 'idempotency-key': `${trip.id}:${step}` });

// The state check makes a transition take effect once, even if a request and the recovery job run the same saga.
async function advance(trip, state, { flight = null, hotel = null } = {}) {
  const [next] = await sql(`UPDATE trips SET state = $3, flight_ref = coalesce($4, flight_ref), hotel_ref = coalesce($5, hotel_ref), updated_at = now()
    WHERE id = $1 AND state = $2 RETURNING *`, trip.id, trip.state, state, flight, hotel);
  return next ?? load(trip.id);
}
const cancelFlight = (trip) => call('http://airline/cancellations', trip, 'cancel-flight', { reference: trip.flight_ref });
const steps = {
  async booking_flight(trip) {
    const { reference } = await call('http://airline/bookings', trip, 'flight', { city: trip.city });
    return advance(trip, 'booking_hotel', { flight: reference });
  },
  async booking_hotel(trip) {
    const { reference, soldOut } = await call('http://hotels/bookings', trip, 'hotel', { city: trip.city });
    if (!soldOut) return advance(trip, 'confirmed', { hotel: reference });
    const next = await advance(trip, buggy ? 'failed' : 'cancelling_flight');
    if (buggy) await cancelFlight(trip);
    return next;
  },
  async cancelling_flight(trip) {
    await cancelFlight(trip);
    return advance(trip, 'failed');
  },
};
async function run(trip) {
  while (steps[trip.state]) trip = await steps[trip.state](trip);
  return trip;
}
every(15_000, async () => {
  const stalled = await sql("SELECT * FROM trips WHERE state NOT IN ('confirmed', 'failed') AND updated_at < now() - interval '30 seconds' ORDER BY updated_at LIMIT 50");
  for (const trip of stalled) await run(trip).catch((error) => console.log(`trip ${trip.id}: ${error.message}`));
});
const view = (trip) => ({ id: trip.id, city: trip.city, state: trip.state, createdAt: trip.created_at });
serve({
  'POST /trips': async ({ city }, { 'idempotency-key': key }) => {
    if (!key) refuse(400, 'Idempotency-Key is required');
    await sql('INSERT INTO trips (id, request_key, city) VALUES ($1, $2, $3) ON CONFLICT (request_key) DO NOTHING', randomUUID(), key, city);
    const [trip] = await sql('SELECT * FROM trips WHERE request_key = $1', key);
    if (trip.city !== city) refuse(422, 'the key was used for a different trip');
    return reply(201, view(await run(trip)));
  },
  'GET /trips/:id': async ({ id }) => view((await load(id)) ?? refuse(404, 'not found')),
});
