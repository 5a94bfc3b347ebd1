import { defineApi } from 'holdfast';
import { z } from 'zod';
import { chatLimits } from './limits.ts';
import { withRepeatedWrites } from './repeated-writes.ts';
import {
  ErrorDetailBody,
  FirstAndLastNameSchema,
  IdParameter,
  listQuerySchema,
  notFoundErrorSpec,
  parseId,
  statusEndpointDefinition,
  Timestamp,
  urlParameterSchema,
} from './schemas.ts';

function whole(name: string, min: number, max?: number) {
  const error = `${name} must be a whole number from ${min} ${max === undefined ? 'on' : `to ${max}`}.`;
  const inRange = (value: number): boolean => value >= min && value <= (max ?? chatLimits.seqMax);
  // The pattern accepts an empty string, which the range check then refuses. Otherwise an empty parameter
  // would be treated as absent.
  const Digits = z.string().regex(/^\d{0,10}$/, error);
  return urlParameterSchema(Digits.transform((text) => Number.parseInt(text, 10)).refine(inRange, error));
}

const EmployeeId = z
  .string()
  .min(1, 'employee_id is required in query parameters.')
  .regex(/^[+-]?\d+$/, 'employee_id must be an integer.')
  .transform(parseId);

const Connection = z.object({ connect_url: z.string() });
const Chat = z.object({ id: z.int(), customer_id: z.int(), employee_id: z.int(), identifier: z.string() });
const Preview = z.object({ seq: z.int(), user_id: z.int(), text: z.string(), at: Timestamp });
const Message = Preview.extend({ author: z.string(), id: z.string().optional() });
export type Message = z.infer<typeof Message>;

const ChatOverview = z.object({
  id: z.int(),
  identifier: z.string(),
  with: FirstAndLastNameSchema.extend({ id: z.int() })
    .nullable()
    .describe('Null while the user cannot be looked up.'),
  last: Preview.nullable(),
  unread: z.int(),
});
export type ChatOverview = z.infer<typeof ChatOverview>;

const list = { auth: 'required', input: listQuerySchema('chat'), output: z.array(Chat) } as const;

/** Messages are sent over the WebSocket at `connect_url`. */
export const ChatApi = defineApi(
  'chat',
  withRepeatedWrites({
    start: {
      http: 'POST /chats/start',
      status: 201,
      auth: 'required',
      inputIn: 'query',
      input: z.object({ employee_id: urlParameterSchema(EmployeeId) }),
      output: Connection,
      errors: notFoundErrorSpec,
    },
    mine: { http: 'GET /chats/list/my', ...list },
    all: { http: 'GET /chats/list/all', ...list },
    connect: {
      http: 'GET /chats/connect',
      auth: 'required',
      input: IdParameter,
      output: z.array(Connection),
    },
    ticket: {
      http: 'POST /chats/ticket',
      status: 201,
      auth: 'required',
      inputIn: 'query',
      input: IdParameter,
      output: z.object({ ticket: z.string() }),
      errors: notFoundErrorSpec,
    },
    remove: {
      http: 'DELETE /chats/delete/:id',
      auth: 'required',
      input: IdParameter,
      errors: notFoundErrorSpec,
    },
    overview: {
      http: 'GET /chats/overview',
      auth: 'required',
      input: z.object({
        offset: whole('offset', 0).default(0),
        notices: z.literal('skip').optional().describe('Previews, counts and sorts by what people wrote.'),
      }),
      output: z.array(ChatOverview),
    },
    messages: {
      http: 'GET /chats/messages',
      auth: 'required',
      input: z.object({
        before: whole('before', 1).default(chatLimits.seqMax),
        limit: whole('limit', 1, chatLimits.historyCountMax).default(chatLimits.historyCount),
        id: whole('id', 1),
      }),
      output: z.array(Message),
      errors: notFoundErrorSpec,
    },
    markRead: {
      http: 'PUT /chats/read',
      auth: 'required',
      inputIn: 'query',
      input: z.object({ seq: whole('seq', 0), id: whole('id', 1) }),
      errors: notFoundErrorSpec,
    },
    status: statusEndpointDefinition,
  }),
  { prefix: '/chat', errorBody: ErrorDetailBody },
);

export const SystemChatMessage = z.object({ customerId: z.int(), employeeId: z.int(), text: z.string() });

export type SystemChatMessage = z.infer<typeof SystemChatMessage>;
