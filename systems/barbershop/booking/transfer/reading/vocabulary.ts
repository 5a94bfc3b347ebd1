import type { AppointmentState } from '../../../contracts/states.ts';
import type { ImportField } from '../../../contracts/transfer.ts';
import { searchKeyOf } from '../../core/people.ts';

/** Returns a function that finds a meaning by its name or a synonym, whatever its case and punctuation. */
function vocabulary<Meaning extends string>(
  synonyms: Readonly<Record<Meaning, string>>,
): (text: string) => Meaning | undefined {
  const meanings = new Map<string, Meaning>();
  for (const meaning of Object.keys(synonyms) as Meaning[]) {
    const words = [meaning, ...synonyms[meaning].split(',')].filter(Boolean);
    for (const word of words) meanings.set(searchKeyOf(word), meaning);
  }
  return (text) => meanings.get(searchKeyOf(text));
}

const fieldOf = vocabulary<ImportField>({
  name: 'full name, customer, customer name, client, client name, Kunde, cliente, nombre, nom, nome',
  first_name: 'given name, Vorname, prénom',
  middle_name: 'additional name',
  last_name: 'family name, surname, Nachname, apellido, apellidos, nom de famille, sobrenome, apelido',
  email: `email address, email value, mail, customer email, client email, E-Mail-Adresse, correo,
    correo electrónico, courriel, adresse e-mail`,
  phone: `phone number, phone value, telephone, tel, mobile, mobile number, mobile phone, cell phone,
    home phone, customer phone, client phone, Telefon, Telefonnummer, Tel.-Nr., Festnetz, Handy,
    Handynummer, Mobil, Mobiltelefon, teléfono, móvil, portable, telefone, telemóvel, celular`,
  customer_number: 'customer id, client id, Kundennummer, Kunden-Nr., Kd.-Nr.',
  email_unconfirmed: '',
  notes: `note, comment, comments, Notiz, Notizen, Bemerkung, Bemerkungen, nota, notas, remarques,
    observações`,
  language: 'Sprache, idioma, langue',
  blocked: '',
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
  stars: 'rating',
  cancel_reason: 'cancellation reason',
  service_prices: '',
  cleanup_minutes: '',
});

/** Google Contacts numbers its headings, as in "Phone 2 - Value". */
export const fieldOfHeading = (heading: string): ImportField | undefined =>
  fieldOf(heading.replace(/\d/, ''));

export const stateOfWord = vocabulary<AppointmentState>({
  requested: 'pending, angefragt, pendiente, en attente, pendente',
  confirmed: 'booked, bestätigt, gebucht, confirmada, confirmado, confirmé',
  declined: 'rejected, abgelehnt',
  expired: '',
  cancelled: 'canceled, storniert, abgesagt, cancelada, cancelado, annulé',
  completed: 'complete, done, erledigt, abgeschlossen, completada, terminé, concluído',
  no_show: 'nicht erschienen',
});

export const languageOfName = vocabulary({
  en: 'English, Englisch, inglés, anglais',
  de: 'German, Deutsch, alemán, allemand, alemão',
  es: 'Spanish, Spanisch, español, espagnol, espanhol',
  fr: 'French, Französisch, francés, français',
  pt: 'Portuguese, Portugiesisch, portugués, portugais',
});

export const yesOrNo = vocabulary({
  yes: 'y, true, 1, x, ja, wahr, sí, verdadero, oui, vrai, sim, verdadeiro',
  no: 'n, false, 0, nein, falsch, falso, non, faux, não',
});
