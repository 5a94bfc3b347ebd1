import { limits } from '../../contracts/files/limits.ts';
import { isGuest } from '../../contracts/states.ts';
import type { ImportOutcome, SampleRow } from '../../contracts/transfer.ts';
import { userLockKey } from '../../deletion/wire.ts';
import type { BookingContext } from '../actions/context.ts';
import { timestampsOf } from '../dates.ts';
import type { BookingTransaction } from '../store/database.ts';
import { readFormerBarbers } from '../store/former-barbers.ts';
import { inBatches, mapOrReject } from './batches.ts';
import { Chairs } from './chairs.ts';
import type { CustomerDirectory } from './directory.ts';
import type { PersonRow } from './reading/people.ts';
import type { VisitRow } from './reading/visits.ts';
import { type AcceptedVisit, VisitWriter } from './visit-writer.ts';

/** One comparison of a file's rows with the shop's data. A preview differs only in having no transaction. */
export interface Merge {
  readonly context: BookingContext;
  readonly tx: BookingTransaction | undefined;
  readonly directory: CustomerDirectory;
  readonly outcome: ImportOutcome;
}

export async function mergeCustomers(rows: readonly PersonRow[], merge: Merge): Promise<void> {
  const { directory, outcome } = merge;
  for await (const batch of inBatches(rows)) {
    const knownIds = mapOrReject(batch, outcome.rejected, ({ row, person }) => {
      const known = directory.find(person);
      if (known === undefined) {
        directory.add(person);
        if (outcome.added++ < limits.sampleRows) outcome.sample.push({ row, ...person });
      } else if (directory.extend(known, person)) outcome.extended++;
      else outcome.known++;
      return known?.id;
    });
    await saveCustomers(merge, knownIds);
  }
}

export async function mergeVisits(
  rows: readonly VisitRow[],
  merge: Merge,
  sendsReminders: boolean,
): Promise<void> {
  const { context, tx, directory, outcome } = merge;
  const from = tx ?? context.database;
  const formerIds = new Map((await readFormerBarbers(from)).map(({ id, name }) => [name, id]));
  const barberIdOf = ({ barber }: VisitRow): number | undefined => barber.id ?? formerIds.get(barber.name);
  const chairOf = (visit: VisitRow): number | string => barberIdOf(visit) ?? `new ${visit.barber.name}`;
  const chairs = await Chairs.read(from, rows, chairOf);

  function accept(visit: VisitRow): AcceptedVisit | undefined {
    const { person } = visit;
    const known = person && directory.findVisitor(person);
    // The same file must not bring back a customer who has been deleted since.
    const isKnown = chairs.claim(chairOf(visit), visit, ({ customerId, isImported }) =>
      known === undefined
        ? directory.isDeleted(customerId) && (isImported || person === undefined)
        : customerId === known.id,
    );
    if (isKnown) {
      outcome.known++;
      return undefined;
    }

    chairs.occupy(chairOf(visit), visit);
    if (known && person) directory.addAddress(known, person.email);
    if (outcome.added++ < limits.sampleRows) outcome.sample.push(sampleOf(visit));
    return { visit, barberId: barberIdOf(visit), customer: known ?? (person && directory.add(person)) };
  }

  const writer = tx && new VisitWriter(tx, sendsReminders ? context.host.clock : undefined);
  for await (const batch of inBatches(rows)) {
    const accepted = mapOrReject(batch, outcome.rejected, accept);
    await saveCustomers(
      merge,
      accepted.flatMap(({ barberId, customer }) => [barberId ?? 0, customer?.id ?? 0]),
    );
    await writer?.write(accepted);
  }
  await writer?.finish();
}

/** Waits for the deletion of any account among `userIds`. */
async function saveCustomers({ context, tx, directory }: Merge, userIds: readonly number[]): Promise<void> {
  if (tx === undefined) return;

  // The id 0 makes every batch run a statement, without which the transaction would be ended as idle.
  const accountIds = new Set([0, ...userIds.filter((id) => !isGuest(id))]);
  await context.guard.check(tx, [...accountIds].map(userLockKey));
  await directory.save(tx);
}

const sampleOf = (visit: VisitRow): SampleRow => ({
  row: visit.row,
  name: visit.person?.name ?? '',
  email: visit.person?.email ?? null,
  phone: visit.person?.phone ?? '',
  notes: visit.note,
  visit: {
    ...timestampsOf(visit),
    barber: visit.barber.name,
    services: JSON.parse(visit.servicesJson),
    price: visit.price,
    currency: visit.currency,
    state: visit.state,
  },
});
