/** Why a message cannot be parsed. The rest of its connection is ambiguous, so it must be closed. */
export interface HttpParseProblem {
  /** The response status if the invalid message is a request. An invalid response always becomes a 502. */
  readonly status: 400 | 405 | 408 | 413 | 414 | 431 | 505;
  /** A description of the problem in one sentence. */
  readonly message: string;
}

export const badRequestProblem = (message: string): HttpParseProblem => ({ status: 400, message });
