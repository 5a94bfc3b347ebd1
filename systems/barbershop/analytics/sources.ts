import type { EventType, Received } from 'holdfast/events';
import type { EtlRowBatch, SourceTableName } from '../contracts/warehouse.ts';
import {
  AppointmentChanged,
  AppointmentErased,
  authenEvents,
  ChatErased,
  ChatStarted,
  MessageSent,
} from '../events.ts';

/** A service that the warehouse extracts from. */
export interface EtlSource<Types extends readonly EventType[] = readonly EventType[]> {
  readonly service: string;
  /** The tables that it exports, in backfill order. */
  readonly tables: readonly SourceTableName[];
  /** Raise it when the exports gain rows, so that existing warehouses read them again. */
  readonly exportVersion?: number;
  /** The warehouse tables that are filled from this source. */
  readonly targets: readonly string[];
  readonly events: Types;
  /** Converts an event into warehouse rows and adds them to the batch. */
  stage(event: Received<Types>, batch: EtlRowBatch): void;
  /** Whether the event concerns a row that only the exports have in full. */
  needsBackfill?(event: Received<Types>): boolean;
  /** Whether the event deletes a name that must not stay in the warehouse's file. */
  needsScrub?(event: Received<Types>): boolean;
}

const source = <const Types extends readonly EventType[]>(given: EtlSource<Types>): EtlSource =>
  given as unknown as EtlSource;

export const etlSources: readonly EtlSource[] = [
  source({
    service: 'authen',
    tables: ['barbers'],
    exportVersion: 2,
    targets: ['dim_barber'],
    events: authenEvents,
    // No event has the name of an owner, or says whether a new one has had rated visits.
    needsBackfill: ({ name, payload }) =>
      name === 'authen.user-type-changed' || (name === 'authen.barber-rated' && payload.isOwner === true),
    needsScrub: ({ name, payload }) => name === 'authen.user-deleted' && payload.needsScrub === true,
    stage({ name, payload }, { barbers }) {
      if (name === 'authen.user-created') {
        const { userId, barber } = payload;
        if (barber !== undefined) barbers.push([userId, barber.firstName, barber.lastName, 0, false]);
      } else if (name === 'authen.barber-rated') {
        barbers.push([payload.userId, null, null, payload.ratingTenths, false]);
      } else if (name === 'authen.user-deleted' || payload.userType !== 'employee') {
        barbers.push([payload.userId, null, null, null, true]);
      }
    },
  }),
  source({
    service: 'chat',
    tables: ['chats', 'messages'],
    targets: ['dim_chat', 'fact_message'],
    events: [ChatStarted, MessageSent, ChatErased],
    stage({ name, payload, publishedAtMs }, { chats, messages }) {
      const { chatId } = payload;
      if (name === 'chat.message-sent') {
        messages.push([chatId, payload.seq, payload.userId, payload.atMs]);
        return;
      }
      const erased = name === 'chat.erased' ? payload.messages : [];
      chats.push([chatId, payload.customerId, payload.employeeId, erased[0]?.[2] ?? publishedAtMs]);
      for (const message of erased) messages.push([chatId, ...message]);
    },
  }),
  source({
    service: 'booking',
    tables: ['appointments'],
    targets: ['fact_appointment'],
    events: [AppointmentChanged, AppointmentErased],
    stage({ payload }, { appointments }) {
      const { appointmentId, customerId, employeeId, startsAtMs, price, state } = payload;
      appointments.push([appointmentId, customerId, employeeId, startsAtMs, price, state]);
    },
  }),
];
