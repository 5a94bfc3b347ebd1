import { HoldfastError } from 'holdfast';
import type { DemoContext } from 'holdfast/topology';
import type { Shop } from '../contracts/shop.ts';
import { DemoClient, type DemoUser } from './guest.ts';
import { demoPassword as password } from './logins.ts';
import { retryTransient } from './persist.ts';
import { sendJsonRequest } from './request.ts';

const person = (username: string, name: string, user_type: DemoUser['user_type']): DemoUser => {
  const [first_name = '', last_name = ''] = name.split(' ');
  return { username, password, first_name, last_name, user_type };
};

export const demoSignInHint = `anna, a customer, or rosa, a barber; the password is ${password}.`;
type DemoOutcome = { readonly refusal: string } | { readonly ownerHint: string | undefined };

/** Loads the demo data for `holdfast up`, and prints the URL and sign-in details of the demo. */
export async function demo(context: DemoContext): Promise<string | undefined> {
  const { addressOf, print } = context;
  const outcome = await loadDemoData(context);
  if ('refusal' in outcome) {
    print(outcome.refusal);
    return undefined;
  }

  print(`Try ${addressOf('gateway')}/barbershop as ${demoSignInHint}`);
  if (outcome.ownerHint !== undefined) print(outcome.ownerHint);
  return demoSignInHint;
}

/** Creates sample barbers, customers, chats and bookings, unless the barbershop is a real one. */
export async function loadDemoData(context: DemoContext): Promise<DemoOutcome> {
  const gateway = context.addressOf('gateway');
  const { mode } = await retryTransient(() => sendJsonRequest<Shop>(gateway, 'GET', '/booking/shop'));
  if (mode === 'managed')
    return { refusal: 'The barbershop is managed by its owner, so it gets no demo data.' };

  try {
    const barberIds = await fill(gateway);
    const { setUpDemoShop } = await import('./shop.ts');
    const link = await setUpDemoShop(barberIds, context);
    return { ownerHint: link && `This link signs the barbershop's owner in, once: ${link}` };
  } catch (error) {
    if (!(error instanceof HoldfastError) || error.code !== 'already_exists') throw error;
    return { refusal: 'The barbershop has users of its own already, so no user is added to try it as.' };
  }
}

/** Returns the ids of the barbers. Rejects with `already_exists` if the barbershop has real users. */
async function fill(gateway: string): Promise<number[]> {
  const signUp = (...who: Parameters<typeof person>) => DemoClient.signUp(gateway, person(...who));
  const anna = await firstUser(gateway, person('anna', 'Anna Dunn', 'customer'));
  const carl = await signUp('carl', 'Carl Berg', 'customer');
  const rosa = await signUp('rosa', 'Rosa Marchetti', 'employee');
  const theo = await signUp('theo', 'Theo Lindqvist', 'employee');
  const amara = await signUp('amara', 'Amara Okafor', 'employee');
  const jun = await signUp('jun', 'Jun Watanabe', 'employee');
  const barbers = await barbersAt(gateway);
  for (const [{ id }, rating] of [[rosa, 4.8] as const, [theo, 4.5] as const, [amara, 4.2] as const]) {
    // Only unrated barbers are rated, because another user may have rated them since the demo data was
    // started.
    if (barbers.some((barber) => barber.id === id && Number(barber.rating) === 0))
      await anna.send('PATCH', `/authen/users/patch/rating?user_id=${id}&new_rating=${rating}`);
  }

  const beard = await anna.talkTo(theo);
  await anna.say(beard, 'Do you trim beards too? Asking for my husband.');
  await theo.say(beard, 'I do. Tell him to stop trimming it himself first.');
  const late = await carl.talkTo(rosa);
  await carl.say(late, 'Can I come a little later today?');
  const saturday = await anna.talkTo(rosa);
  await anna.say(saturday, 'Hi Rosa, do you have anything on Saturday?');
  await rosa.say(saturday, 'Morning! 10:30 or 14:00.', 'The afternoon is quieter, we could take our time.');
  await anna.say(saturday, '14:00 then. I want it shorter at the sides, and I have a picture.');
  await rosa.say(saturday, 'Bring it along. See you on Saturday!');

  for (const barber of [rosa, theo, amara, jun]) await openHours(barber);
  // The ninth slot is at 14:00.
  await rosa.confirm((await anna.book(rosa, nextSaturday(), 8))?.id);
  await (await signUp('mia', 'Mia Novak', 'customer')).book(rosa, nextSaturday(), 1);
  return [rosa, theo, amara, jun].map(({ id }) => id);
}

/** Sets working hours, unless the barber has set some. */
async function openHours(barber: DemoClient): Promise<void> {
  if ('week' in ((await barber.send('GET', `/booking/hours?employee_id=${barber.id}`)) as object)) return;
  const week = Object.fromEntries(
    ['mon', 'tue', 'wed', 'thu', 'fri', 'sat'].map((day) => [day, [['10:00', '18:00']]]),
  );
  const { timeZone = 'UTC' } = Intl.DateTimeFormat().resolvedOptions();
  const time_zone = timeZone === 'Etc/Unknown' ? 'UTC' : timeZone;
  await barber.send('PUT', '/booking/hours', { time_zone, slot_minutes: 30, price: 15, week });
}

function nextSaturday(): string {
  const day = new Date();
  day.setDate(day.getDate() + (6 - day.getDay() || 7));
  return new Date(Date.UTC(day.getFullYear(), day.getMonth(), day.getDate())).toISOString().slice(0, 10);
}

/**
 * Later runs use the existence of the first demo user to detect that loading of the demo data has begun, even
 * if other users have signed up since.
 */
async function firstUser(gateway: string, anna: DemoUser): Promise<DemoClient> {
  const known = await DemoClient.signIn(gateway, anna);
  if (known !== undefined) return known;
  if ((await barbersAt(gateway)).length === 0) return DemoClient.signUp(gateway, anna);
  throw new HoldfastError('already_exists', 'There are other barbers already.');
}

function barbersAt(gateway: string): Promise<Barber[]> {
  return retryTransient(() => sendJsonRequest<Barber[]>(gateway, 'GET', '/authen/users/list/employee'));
}

interface Barber {
  readonly id: number;
  /** `0.0` until the first rating. */
  readonly rating: string;
}
