/** The kinds of operation, as stored in a column of a history. */
export const code = {
  put: 0,
  delete: 1,
  get: 2,
  absent: 3,
  unknownPut: 4,
  unknownDelete: 5,
} as const;

export type OperationCode = (typeof code)[keyof typeof code];

export function isRead(of: number): boolean {
  return of === code.get || of === code.absent;
}

export function isDelete(of: number): boolean {
  return of === code.delete || of === code.unknownDelete;
}

/** Whether this is a write whose response was lost. */
export function hasUnknownOutcome(of: number): boolean {
  return of >= code.unknownPut;
}
