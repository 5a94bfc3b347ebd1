/** The kinds of operation, as stored in a column of a history. */
export const operationCodes = {
  put: 0,
  delete: 1,
  get: 2,
  absent: 3,
  unknownPut: 4,
  unknownDelete: 5,
} as const;

export type OperationCode = (typeof operationCodes)[keyof typeof operationCodes];

export function isRead(of: number): boolean {
  return of === operationCodes.get || of === operationCodes.absent;
}

export function isDelete(of: number): boolean {
  return of === operationCodes.delete || of === operationCodes.unknownDelete;
}

/** Whether this is a write whose response was lost. */
export function hasUnknownOutcome(of: number): boolean {
  return of >= operationCodes.unknownPut;
}
