import { errorBody } from '../errors.ts';

// Unlike those of the other services, the front end's response bodies have a `status`.

export function successBody<Data>(data: Data): { status: 'success'; data: Data } {
  return { status: 'success', data };
}

export function failureBody(
  status: number,
  message: string,
): { status: 'error' } & ReturnType<typeof errorBody> {
  return { status: 'error', ...errorBody({ status, message }) };
}
