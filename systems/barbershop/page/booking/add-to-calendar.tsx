import type { Visit } from '../../contracts/visits.ts';
import { ActionButton } from '../controls/actions.tsx';
import { t } from '../foundation/language.ts';
import { saveFile } from '../foundation/save-file.ts';
import { useShop } from '../shop/shop.tsx';
import { nameText, servicesText } from '../shop/shop-format.ts';

/** Saves an entry with the UID of the mailed ones, so that a calendar keeps one, which later mails update. */
export function AddToCalendar({ visit }: { readonly visit: Visit }) {
  const { settings, calendar_uid: uid } = useShop();

  async function save(): Promise<void> {
    const { ICalCalendar } = await import('ical-generator');
    const event = {
      id: `${visit.id}-${uid}`,
      start: new Date(visit.starts_at),
      end: new Date(visit.ends_at),
      summary: t('Appointment at {shop}', { shop: settings.name }),
      description: t('{services} with {barber}', {
        services: servicesText(visit),
        barber: nameText(visit.barber),
      }),
      location: settings.address || null,
    };
    const calendar = new ICalCalendar({ prodId: '//Holdfast//Barbershop//EN', events: [event] });
    saveFile('appointment.ics', 'text/calendar', `${calendar}\r\n`);
  }

  return <ActionButton run={save}>{t('Add to calendar')}</ActionButton>;
}
