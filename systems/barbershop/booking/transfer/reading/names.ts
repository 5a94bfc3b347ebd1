import { ImportError } from '../../../contracts/files/problems.ts';
import { splitList } from '../../../contracts/files/wire.ts';
import { serviceOfBarber } from '../../../contracts/services.ts';
import type { Service } from '../../../contracts/shop.ts';
import { type AppointmentState, appointmentStates } from '../../../contracts/states.ts';
import type { Question } from '../../../contracts/transfer.ts';
import { isSameName } from '../../core/people.ts';
import { limits } from '../../limits.ts';
import type { TableRow } from '../formats/table.ts';
import type { Questions } from '../questions.ts';
import { asLine } from './cells.ts';
import type { Columns } from './columns.ts';
import { flaggedStateOf } from './state-flags.ts';
import { stateOfWord } from './vocabulary.ts';

export interface Named {
  readonly id: number;
  readonly name: string;
}

/** A barber or a service that the shop does not have keeps only its name. */
export type Matched<Known extends Named> = Partial<Known> & { readonly name: string };

/** The id of the only one with this name. An exact spelling comes first. */
function evidentAmong(known: readonly Named[], name: string): string | undefined {
  const exact = known.filter((each) => each.name === name);
  const found = exact.length > 0 ? exact : known.filter((each) => isSameName(each, { name }));
  return found.length === 1 ? `${found[0]?.id}` : undefined;
}

const optionsOf = (known: readonly Named[], others: readonly string[]): Question['options'] => [
  ...known.map(({ id, name }) => ({ value: `${id}`, label: name })),
  ...[...others, 'skip'].map((value) => ({ value })),
];

/** Matches the barbers, services and states of a file with those of the shop. */
export class NameMatcher {
  readonly #columns: Columns;
  readonly #barbers: readonly Named[];
  readonly #services: readonly Service[];
  readonly #namesByCell = new Map<string, string[]>();
  readonly #answers = {
    barber: new Map<string, string | null>(),
    service: new Map<string, string | null>(),
    state: new Map<string, string | null>(),
  };

  constructor(columns: Columns, barbers: readonly Named[], services: readonly Service[]) {
    this.#columns = columns;
    this.#barbers = barbers;
    this.#services = services;
  }

  survey(row: TableRow): void {
    const { barber, service, state } = this.#answers;
    barber.set(this.#columns.text(row, 'barber'), null);
    for (const name of this.#serviceNames(row)) service.set(name, null);
    for (const name of this.#columns.texts(row, 'state')) state.set(name, null);
  }

  ask(questions: Questions): void {
    const { barber, service, state } = this.#answers;
    for (const name of barber.keys()) {
      const options = optionsOf(this.#barbers, name === '' ? [] : ['former']);
      barber.set(name, questions.ask('barber', name, options, evidentAmong(this.#barbers, name)));
    }
    for (const name of service.keys()) {
      const evident = evidentAmong(this.#services, name) ?? 'keep';
      service.set(name, questions.ask('service', name, optionsOf(this.#services, ['keep']), evident));
    }
    for (const name of state.keys())
      state.set(name, questions.ask('state', name, optionsOf([], appointmentStates), stateOfWord(name)));
  }

  barberOf(row: TableRow): Matched<Named> {
    return this.#match('barber', this.#columns.text(row, 'barber'), this.#barbers);
  }

  /** They have the barber's own durations and prices. */
  servicesOf(row: TableRow, { id: barberId }: Matched<Named>): Matched<Service>[] {
    return this.#serviceNames(row).map((name) => {
      const service = this.#match('service', name, this.#services);
      return 'id' in service && barberId !== undefined ? serviceOfBarber(service, barberId) : service;
    });
  }

  stateOf(row: TableRow): AppointmentState {
    const answer = this.#answerTo('state', this.#columns.text(row, 'state'));
    const named = appointmentStates.find((state) => state === answer);
    return flaggedStateOf(row, this.#columns) ?? named ?? 'confirmed';
  }

  #match<Known extends Named>(
    topic: 'barber' | 'service',
    text: string,
    known: readonly Known[],
  ): Known | Pick<Named, 'name'> {
    const id = Number(this.#answerTo(topic, text));
    return known.find((each) => each.id === id) ?? { name: asLine(text, limits.nameLengthMax) };
  }

  #answerTo(topic: 'barber' | 'service' | 'state', text: string): string | null | undefined {
    const answer = this.#answers[topic].get(text);
    if (answer === 'skip') throw new ImportError('skipped', { text });
    return answer;
  }

  #serviceNames(row: TableRow): string[] {
    const isOwnExport = this.#columns.has('service_prices');
    return this.#columns.texts(row, 'services').flatMap((cell) => {
      const names = this.#namesByCell.get(cell) ?? (isOwnExport ? splitList(cell) : this.#split(cell));
      this.#namesByCell.set(cell, names);
      return names;
    });
  }

  /** "Wash, cut" may be one service or two, which the shop's own services decide. */
  #split(cell: string): string[] {
    const isKnown = (name: string): boolean => evidentAmong(this.#services, name) !== undefined;
    const candidates = [[cell], cell.split(/[,;+&/\n]/).map((name) => name.trim())];
    return candidates.find((names) => names.every(isKnown)) ?? splitList(cell);
  }
}
