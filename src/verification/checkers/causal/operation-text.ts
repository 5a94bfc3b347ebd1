import type { OperationOrderGraph } from './graph.ts';
import { elementAt, noOperationIndex } from './ints.ts';
import { limits } from './limits.ts';
import { hasUnknownOutcome, isDelete, isRead, operationCodes } from './operation.ts';

/** Formats operations for explanations: `b[4] put x = 2`, with the session and the index in it first. */
export class OperationFormatter {
  readonly #graph: OperationOrderGraph;

  constructor(graph: OperationOrderGraph) {
    this.#graph = graph;
  }

  name(operation: number): string {
    const { layout } = this.#graph;
    if (!this.#graph.isOperation(operation))
      return `the delete that ${this.name(this.#readerOf(operation))} saw`;

    const session = cut(layout.sessionName(elementAt(layout.session, operation)));
    return layout.isFinal(operation) ? `${session} in the end` : `${session}[${layout.indexOf(operation)}]`;
  }

  full(operation: number): string {
    if (!this.#graph.isOperation(operation)) {
      const read = this.#readerOf(operation);
      return `the delete of ${this.#key(read)} that ${this.name(read)} saw`;
    }

    const { layout } = this.#graph;
    if (layout.isFinal(operation)) return `${this.name(operation)}: ${this.#found(operation)}`;
    return `${this.name(operation)} ${this.#called(operation)}`;
  }

  /** Whether the delete that this read saw was inferred, because the store did not report it. */
  isSettled(operation: number): boolean {
    const { layout, source } = this.#graph;
    const isUnreported =
      elementAt(layout.code, operation) === operationCodes.absent &&
      elementAt(layout.mark, operation) === noOperationIndex;
    return isUnreported && this.#graph.isOperation(elementAt(source, operation));
  }

  #called(operation: number): string {
    const kind = elementAt(this.#graph.layout.code, operation);
    if (isRead(kind)) return `get ${this.#found(operation)}`;

    const lost = hasUnknownOutcome(kind) ? ', response lost' : '';
    const mark = this.#mark(operation);
    if (!isDelete(kind)) return `put ${this.#key(operation)} = ${mark}${lost}`;

    const id = mark === '' ? '' : ` (${mark})`;
    return `delete ${this.#key(operation)}${id}${lost}`;
  }

  #found(operation: number): string {
    const mark = this.#mark(operation);
    if (elementAt(this.#graph.layout.code, operation) === operationCodes.get)
      return `${this.#key(operation)} -> ${mark}`;

    const deletedBy = mark === '' ? '' : ` (deleted by ${mark})`;
    return `${this.#key(operation)} -> nothing${deletedBy}`;
  }

  #key(operation: number): string {
    return cut(this.#graph.layout.keyName(elementAt(this.#graph.layout.key, operation)));
  }

  #mark(operation: number): string {
    const mark = this.#graph.layout.markOf(operation);
    return mark === undefined ? '' : cut(JSON.stringify(mark));
  }

  #readerOf(standIn: number): number {
    return elementAt(this.#graph.unsettled, standIn - this.#graph.layout.count);
  }
}

function cut(text: string): string {
  return text.length <= limits.nameCharsMax ? text : `${text.slice(0, limits.nameCharsMax)}...`;
}
