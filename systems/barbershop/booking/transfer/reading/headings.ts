import type { ImportField } from '../../../contracts/transfer.ts';
import { searchKeyOf } from '../../core/people.ts';
import { vocabulary } from './vocabulary.ts';

const evidentFieldOf = vocabulary<Exclude<ImportField, 'customer_note'>>({
  name: 'full name, customer, customer name, client, client name, Kunde, cliente, nombre, nom, nome',
  first_name: 'given name, Vorname, prénom',
  middle_name: 'additional name',
  last_name: 'family name, surname, Nachname, apellido, apellidos, nom de famille, sobrenome, apelido',
  email: `email address, email value, mail, customer email, client email, E-Mail-Adresse, correo,
    correo electrónico, courriel, adresse e-mail`,
  phone: `phone number, phone value, telephone, tel, mobile, mobile number, mobile phone, cell phone,
    SMS number, landline, land line, home phone, customer phone, client phone, Telefon, Telefonnummer,
    Tel.-Nr., Festnetz, Handy, Handynummer, Mobil, Mobiltelefon, teléfono, móvil, portable, telefone,
    telemóvel, celular`,
  customer_number: 'customer id, client id, Kundennummer, Kunden-Nr., Kd.-Nr.',
  email_unconfirmed: '',
  notes: `note, comment, comments, Notiz, Notizen, Bemerkung, Bemerkungen, nota, notas, remarques,
    observações, remark, remarks, staff note, internal note, Anmerkung, Anmerkungen, Kommentar`,
  language: 'Sprache, idioma, langue',
  blocked: 'banned, gesperrt, blockiert, bloqueado, bloqué',
  no_rating_mails: '',
  no_texts: '',
  date: 'start date, appointment date, Datum, fecha, data',
  start:
    'starts at, start time, start datetime, time, from, Beginn, Uhrzeit, von, inicio, hora, début, heure',
  end: 'ends at, end time, end datetime, to, until, Ende, bis, fin, fim',
  minutes: 'duration, duration min, length, Dauer, Minuten, duración, durée, duração',
  time_zone: 'Zeitzone, zona horaria, fuseau horaire, fuso horário',
  barber: `provider, staff, employee, stylist, team member, Friseur, Mitarbeiter, barbero, barbier,
    coiffeur, barbeiro`,
  services:
    'service, Leistung, Leistungen, servicio, servicios, prestation, prestations, serviço, serviços',
  price: 'amount, total, Preis, precio, prix, preço',
  currency: 'Währung, moneda, devise, moeda',
  state: 'status, estado, statut',
  cancelled: `canceled, is cancelled, is canceled, storniert, Storno, abgesagt, cancelada, cancelado, annulé`,
  no_show: 'is no-show, marked as no-show, nicht erschienen',
  stars: 'rating',
  cancel_reason: 'cancellation reason',
  service_prices: '',
  cleanup_minutes: '',
});

const likelyFieldOf = vocabulary({
  name: `guest, invitee, attendee, display name, Kundenname, Kundin, nombre completo, nom complet,
    nome completo`,
  middle_name: 'weitere Vornamen',
  phone: 'cell, Haupttelefon, Mobilnummer, Rufnummer, téléphone portable',
  notes: 'memo, commentaire, commentaires, observaciones, comentarios, observação',
  date: 'scheduled date, day, Tag',
  start: 'slot, time slot, date time, Zeit, Termin, Startzeit, horario, hora inicio, heure début',
  end: 'Endzeit, hora fin, hora fim, heure fin',
  barber: `calendar, staff member, professional, Mitarbeiterin, Friseurin, profesional, profissional,
    collaborateur`,
  services: 'type, event type, treatment, Behandlung, Dienstleistung',
  price: 'net sales, cost, Betrag, importe, montant, valor',
  cancelled: `cancelled date, canceled date, date cancelled, date canceled, cancellation date, cancelled at,
    canceled at, storniert am`,
});

/** What a heading says about the numbers in its column. */
export const phoneKindOf = vocabulary({
  mobile: `mobile number, mobile phone, cell, cell phone, SMS number, Handy, Handynummer, Mobil, Mobiltelefon,
    Mobilnummer, móvil, portable, téléphone portable, telemóvel, celular`,
  landline: 'land line, home phone, Festnetz',
});

const contactFields: readonly ImportField[] = ['email', 'phone'];

/** These leave any meaning as it is, as in "Date and time", "Heure de début" and "Client's name". */
const linkingWords = ['and', 'de', 's'];

/** Words that leave these meanings of a heading as they are, as in "Work phone" and "Appointment price". */
const qualifiers: readonly { readonly words: string; readonly fields: readonly ImportField[] }[] = [
  {
    words: 'home work business other primary privat geschaftlich weiteres',
    fields: contactFields,
  },
  {
    words: 'customer client guest invitee attendee contact',
    fields: [...contactFields, 'name', 'first_name', 'last_name', 'notes'],
  },
  {
    words: 'appointment appt',
    fields: ['date', 'start', 'end', 'minutes', 'services', 'price', 'state', 'notes'],
  },
  // "Booking date" is often the day on which the customer booked.
  { words: 'booking', fields: ['state', 'notes'] },
  { words: 'service total', fields: ['minutes', 'price', 'barber'] },
  { words: 'staff internal private interne', fields: ['notes'] },
  { words: 'number no nr', fields: ['phone'] },
  { words: 'name', fields: ['barber', 'services'] },
  { words: 'in min mins minutes minuten', fields: ['minutes'] },
];

/** Several columns can have these meanings. */
export const repeatableFields: readonly ImportField[] = [
  ...contactFields,
  'notes',
  'customer_note',
  'services',
  'cancelled',
  'no_show',
];

/** The meaning of a heading that leaves no doubt. Address books number theirs, as in "Phone 2 - Value". */
export const fieldOfHeading = (heading: string): ImportField | undefined =>
  evidentFieldOf(heading.replace(/\d/, ''));

/** The meaning that a heading has if no other column claims it. */
function likelyFieldOfHeading(heading: string): ImportField | undefined {
  const headingWords =
    heading
      .normalize()
      .match(/\p{L}+/gu)
      ?.map(searchKeyOf)
      .filter((word) => !linkingWords.includes(word)) ?? [];
  for (const { words, fields } of qualifiers) {
    const rest = headingWords.filter((word) => !words.split(' ').includes(word)).join('');
    const field = evidentFieldOf(rest) ?? likelyFieldOf(rest);
    if (field !== undefined && fields.includes(field)) return field;
  }
  return likelyFieldOf(heading);
}

export const isHeading = (text: string): boolean =>
  (fieldOfHeading(text) ?? likelyFieldOfHeading(text)) !== undefined;

/** Only the shop's exports have this column. */
export const isOwnExport = (headings: readonly string[]): boolean =>
  headings.map(fieldOfHeading).includes('email_unconfirmed');

/** Suggests a meaning for each heading. Text is for staff, unless the shop's own export says otherwise. */
export function suggestFields(headings: readonly string[]): (ImportField | undefined)[] {
  const fields = headings.map(fieldOfHeading);
  if (isOwnExport(headings))
    return fields.map((field, index) =>
      headings[index]?.toLowerCase() === 'note' ? 'customer_note' : field,
    );

  for (const [index, heading] of headings.entries()) {
    const likely = likelyFieldOfHeading(heading);
    const isFurtherDetail = likely === 'email' || likely === 'phone' || likely === 'notes';
    if (isFurtherDetail || !fields.includes(likely)) fields[index] ??= likely;
  }
  return fields.map((field) => (field === 'cancel_reason' ? 'notes' : field));
}
