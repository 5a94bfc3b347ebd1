/** Names a booking, so that sending it again books nothing more. `randomUUID` would need HTTPS. */
export const newRequestId = (): string => crypto.getRandomValues(new Uint32Array(4)).join('-');
