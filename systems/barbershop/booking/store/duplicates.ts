import { areLikelySame, type PhoneKeyOf } from '../core/merging.ts';
import { hasPhone, looseKeyOf, looseNameKeyOf, searchKeyOf } from '../core/people.ts';
import { limits } from '../limits.ts';
import { phoneReaderFor } from '../phones.ts';
import { readSettings } from './catalog.ts';
import { containsKey, looseSearchColumn } from './customer-search.ts';
import type { CustomerRow } from './customers.ts';
import type { BookingDatabaseReader } from './database.ts';
import { customerPages } from './transfer.ts';

export async function readPhoneKeys(from: BookingDatabaseReader): Promise<PhoneKeyOf> {
  const readPhone = await phoneReaderFor((await readSettings(from)).country);
  return (phone) => (hasPhone({ phone }) ? (readPhone(phone) ?? searchKeyOf(phone)) : undefined);
}

/** The spellings of a number share their last digits, which rule out most records without reading it. */
const phoneEndOf = (phone: string): string => phone.replace(/\D/g, '').slice(-4);

/** The other records that are likely the same person. */
export async function duplicatesOf(
  from: BookingDatabaseReader,
  customer: CustomerRow,
): Promise<CustomerRow[]> {
  const similar = await from
    .selectFrom('customers')
    .selectAll()
    .where('id', '!=', customer.id)
    .where((eb) => {
      const hasAddress = eb('email', '=', customer.email ?? '');
      return hasPhone(customer) ? hasAddress.or(containsKey(phoneEndOf(customer.phone))) : hasAddress;
    })
    .where(looseSearchColumn, 'like', `${looseKeyOf(customer.name)} %`)
    .orderBy('id', 'desc')
    .limit(limits.customersListedMax)
    .execute();
  if (similar.length === 0) return [];

  const phoneKeyOf = await readPhoneKeys(from);
  return similar.filter((other) => areLikelySame(customer, other, phoneKeyOf));
}

/** The first pairs of records that are likely the same person. */
export async function duplicatePairs(from: BookingDatabaseReader): Promise<[CustomerRow, CustomerRow][]> {
  const phoneKeyOf = await readPhoneKeys(from);
  const latestByKey = new Map<string, CustomerRow>();
  const pairs: [CustomerRow, CustomerRow][] = [];

  for await (const page of customerPages(from)) {
    for (const customer of page.filter(({ is_provisional }) => is_provisional === 0)) {
      const contacts = [customer.email, phoneEndOf(customer.phone)].filter(Boolean);
      const keys = contacts.map((contact) => `${looseNameKeyOf(customer.name)} ${contact}`);
      const earlier = keys
        .flatMap((key) => latestByKey.get(key) ?? [])
        .find((other) => areLikelySame(customer, other, phoneKeyOf));

      if (earlier !== undefined) pairs.push([earlier, customer]);
      if (pairs.length === limits.customersListedMax) return pairs;
      for (const key of keys) latestByKey.set(key, customer);
    }
  }
  return pairs;
}
