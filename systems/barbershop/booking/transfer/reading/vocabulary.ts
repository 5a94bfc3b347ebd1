import type { AppointmentState } from '../../../contracts/states.ts';
import { searchKeyOf } from '../../core/people.ts';

/** Returns a function that finds a meaning by its name or a synonym, whatever its case and punctuation. */
export function vocabulary<Meaning extends string>(
  synonyms: Readonly<Record<Meaning, string>>,
): (text: string) => Meaning | undefined {
  const meanings = new Map<string, Meaning>();
  for (const meaning of Object.keys(synonyms) as Meaning[]) {
    const words = [meaning, ...synonyms[meaning].split(',')].filter(Boolean);
    for (const word of words) meanings.set(searchKeyOf(word), meaning);
  }
  return (text) => meanings.get(searchKeyOf(text));
}

export const stateOfWord = vocabulary<AppointmentState>({
  requested: 'pending, angefragt, pendiente, en attente, pendente',
  confirmed: 'booked, new, scheduled, accepted, bestätigt, gebucht, confirmada, confirmado, confirmé',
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
  no: 'n, false, 0, null, none, n/a, nein, falsch, falso, non, faux, não',
});
