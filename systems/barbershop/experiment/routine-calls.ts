/** The services' lookups of users and settings, and the notices that booking posts to a chat. */
export const routineCalls = [
  'POST /rpc/mode',
  'gRPC Check',
  'post-request',
  'post-outcome',
  'undo post-request',
  'undo post-outcome',
];
