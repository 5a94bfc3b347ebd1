import type { FastifyInstance, FastifyRequest } from 'fastify';
import { HoldfastError } from 'holdfast/std';
import { z } from 'zod';
import { notAllowed } from '../chat/callers.ts';
import { idIn, placeOf } from '../requests.ts';
import type { Appointment } from './appointments.ts';
import type { Bookings } from './bookings.ts';
import type { Identify } from './callers.ts';
import { Hours, type Slot } from './hours.ts';
import { transitions } from './states.ts';

const integer = 'must be an integer';
/** A number that cannot be an id becomes 0, which no user has. */
const Id = z
  .union([z.int(integer), z.string().regex(/^-?\d+$/, integer)], integer)
  .transform((id) => idIn(String(id)) ?? 0);
const OfBarber = z.object({ employee_id: Id });
const SlotsQuery = OfBarber.extend({ date: z.iso.date('must be a date such as 2027-03-28') });
const Time = z.iso.datetime({ offset: true, error: 'must be a time such as 2027-03-28T09:00:00Z' });
const Wanted = OfBarber.extend({ starts_at: z.string().toUpperCase().pipe(Time) });

export function bookingRoutes(app: FastifyInstance, bookings: Bookings, identify: Identify): void {
  async function callerOf({ headers }: FastifyRequest, userType?: string): Promise<number> {
    const caller = await identify(headers);
    if (userType !== undefined && caller.userType !== userType) throw notAllowed();
    return caller.id;
  }

  app.put('/hours', async (request) => {
    const id = await callerOf(request, 'employee');
    const hours = parse(Hours, request.body);
    await bookings.setHours(id, hours);
    return hours;
  });

  app.get('/hours', async (request) => {
    await callerOf(request);
    return (await bookings.hoursOf(parse(OfBarber, request.query).employee_id)) ?? {};
  });

  app.get('/slots', async (request) => {
    await callerOf(request);
    const { employee_id: employeeId, date } = parse(SlotsQuery, request.query);
    return (await bookings.freeSlots(employeeId, date)).map(shownSlot);
  });

  app.post('/appointments', async (request, reply) => {
    const id = await callerOf(request, 'customer');
    const wanted = parse(Wanted, request.body);
    const appointment = await bookings.book(id, wanted.employee_id, Date.parse(wanted.starts_at));
    return reply.code(201).header('x-transaction-id', appointment.transactionId).send(shown(appointment));
  });

  app.get('/appointments', async (request) => (await bookings.list(await callerOf(request))).map(shown));

  for (const [name, transition] of Object.entries(transitions)) {
    app.post<{ Params: { id: string } }>(`/appointments/:id/${name}`, async (request) =>
      shown(await bookings.change(await callerOf(request), idIn(request.params.id) ?? 0, transition)),
    );
  }

  app.get('/utilities/status', ({ raw }, reply) =>
    reply
      .code(202)
      .send({ message: `The instance of bookingService running on ${placeOf(raw.socket)} is alive!` }),
  );
}

function parse<Value>(schema: z.ZodType<Value>, given: unknown): Value {
  const { success, data, error } = schema.safeParse(given);
  if (success) return data;
  const problems = error.issues
    .slice(0, 5)
    .map(({ path, message }) => `${path.join('.') || 'body'}: ${message}`);
  throw new HoldfastError('invalid_argument', `${problems.join('; ')}.`);
}

const shownSlot = ({ startsAtMs, endsAtMs }: Slot) => ({
  starts_at: new Date(startsAtMs).toISOString(),
  ends_at: new Date(endsAtMs).toISOString(),
});

const shown = (appointment: Appointment) => ({
  id: appointment.id,
  employee_id: appointment.employeeId,
  customer_id: appointment.customerId,
  ...shownSlot(appointment),
  price: appointment.price,
  state: appointment.state,
  transaction_id: appointment.transactionId,
});
