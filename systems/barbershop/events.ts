import { defineEvent } from 'holdfast';
import { z } from 'zod';
import { appointmentStates } from './contracts/states.ts';

// Events outlive the accounts that they are about, so they carry no message text and no customer's name.

const ofUser = { userId: z.int() };
const userType = z.enum(['customer', 'employee', 'admin']);
const byUser = ({ userId }: { readonly userId: number }): number => userId;
const barber = z.object({ firstName: z.string(), lastName: z.string() });

/** `barber` is set only for an employee. */
export const UserCreated = defineEvent(
  'authen.user-created',
  z.object({ ...ofUser, userType, barber: barber.optional() }),
  byUser,
);
export const UserTypeChanged = defineEvent(
  'authen.user-type-changed',
  z.object({ ...ofUser, userType }),
  byUser,
);
export const BarberRated = defineEvent(
  'authen.barber-rated',
  z.object({ ...ofUser, ratingTenths: z.int(), isOwner: z.boolean().optional() }),
  byUser,
);
/** With `needsScrub`, the warehouse may have the user's name, and must leave no trace of it in its file. */
export const UserDeleted = defineEvent(
  'authen.user-deleted',
  z.object({ ...ofUser, needsScrub: z.boolean().optional() }),
  byUser,
);

export const EmailVerified = defineEvent('authen.email-verified', z.object(ofUser), byUser);

/** The events of authen that the warehouse reads. */
export const authenEvents = [UserCreated, UserTypeChanged, BarberRated, UserDeleted];

const ofChat = { chatId: z.int() };
const byChat = ({ chatId }: { readonly chatId: number }): number => chatId;

export const ChatStarted = defineEvent(
  'chat.started',
  z.object({ ...ofChat, customerId: z.int(), employeeId: z.int() }),
  byChat,
);
export const MessageSent = defineEvent(
  'chat.message-sent',
  z.object({ ...ofChat, ...ofUser, seq: z.int(), atMs: z.int() }),
  byChat,
);
export const ChatDeleted = defineEvent('chat.deleted', z.object(ofChat), byChat);
/**
 * The data that the warehouse needs about a deleted chat, published in parts before `ChatDeleted`. It is
 * needed because the chat's earlier events may be missing: an older release published no events. Each item of
 * `messages` is `[seq, userId, atMs]`.
 */
export const ChatErased = defineEvent(
  'chat.erased',
  ChatStarted.payload.extend({ messages: z.array(z.tuple([z.int(), z.int(), z.int()])) }),
  byChat,
);

export const chatEvents = [ChatStarted, MessageSent, ChatErased, ChatDeleted];

/** Published when an appointment is requested, and whenever it changes. It carries no names. */
export const AppointmentChanged = defineEvent(
  'booking.appointment-changed',
  z.object({
    appointmentId: z.int(),
    employeeId: z.int(),
    customerId: z.int(),
    startsAtMs: z.int(),
    endsAtMs: z.int(),
    price: z.number(),
    state: z.enum(appointmentStates),
  }),
  ({ appointmentId }) => appointmentId,
);

/** The last state of an appointment that was erased with a user. Its earlier events may have expired. */
export const AppointmentErased = defineEvent(
  'booking.appointment-erased',
  AppointmentChanged.payload,
  ({ appointmentId }) => appointmentId,
);
