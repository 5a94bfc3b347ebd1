import { ApiError, HoldfastError } from 'holdfast';

export const notFoundError = (what: string): ApiError =>
  new ApiError('not_found', undefined, `${what} not found.`);
export const slotTakenError = (): ApiError => new ApiError('taken', undefined, 'This slot is taken.');
export const closedError = (text: string): ApiError => new ApiError('closed', undefined, text);
export const wrongStateError = (text: string): ApiError => new ApiError('wrong_state', undefined, text);
export const invalidError = (text: string): HoldfastError => new HoldfastError('invalid_argument', text);
