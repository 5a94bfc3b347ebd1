import type { Host } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { limits as registryLimits } from '../../../network/registry/index.ts';
import { DiskError, DurableFile } from './durable-file.ts';
import type {
  AddRegistrationOutcome,
  ListRegistrationsOutcome,
  RegistrationStore,
  RemoveRegistrationOutcome,
  StorageFailure,
  StoredInstanceRegistration,
} from './enrolments.ts';
import { decodeStoredRegistrations, encodeStoredRegistrations } from './enrolments-text.ts';
import { limits } from './limits.ts';
import { SerialTaskQueue } from './one-at-a-time.ts';

export const registrationsFileName = 'classic-enrolments.json';

/**
 * Stores the registrations of one process in memory. A store created by `open` also keeps them in a file in
 * the data folder. The file is replaced as a whole with each change, so a crash leaves either the old or the
 * new version.
 */
export class LocalRegistrationStore implements RegistrationStore {
  readonly #file: DurableFile | undefined;
  readonly #changes = new SerialTaskQueue(limits.changesWaitingMax);
  #byId: ReadonlyMap<string, StoredInstanceRegistration>;
  /** The file may differ from memory, because a change was written but is not known to be durable. */
  #isUnsure = false;

  /** Without a file, the registrations are lost when the process exits. */
  constructor(file?: DurableFile, enrolments: readonly StoredInstanceRegistration[] = []) {
    this.#file = file;
    this.#byId = new Map(enrolments.map((enrolment) => [enrolment.id, enrolment]));
  }

  /**
   * Reads the stored registrations. A corrupt file is renamed, and reported with its new name. Throws
   * `failed_precondition` if the file cannot be read or renamed.
   */
  static async open(
    host: Pick<Host, 'clock' | 'disk'>,
    folder: string,
    onDamage: (report: { readonly file: string; readonly keptAs: string }) => void,
  ): Promise<LocalRegistrationStore> {
    const file = new DurableFile(host.disk, folder, registrationsFileName);
    try {
      const bytes = await file.read(limits.enrolmentsFileBytesMax);
      const enrolments = bytes === undefined ? [] : decode(bytes);
      if (enrolments !== undefined) return new LocalRegistrationStore(file, enrolments);
      const stamp = new Date(host.clock.wallMs()).toISOString().replace(/[:.]/g, '-');
      const keptAs = await file.setAside(`${registrationsFileName}.damaged-${stamp}`);
      onDamage({ file: file.path, keptAs });
      return new LocalRegistrationStore(file);
    } catch (cause) {
      if (!(cause instanceof DiskError)) throw cause;
      const text = `The registrations in ${file.path} cannot be read: make it readable, or move it away.`;
      throw new HoldfastError('failed_precondition', text, { cause });
    }
  }

  async list(): Promise<ListRegistrationsOutcome> {
    return { result: 'kept', enrolments: [...this.#byId.values()] };
  }

  async add(enrolment: StoredInstanceRegistration): Promise<AddRegistrationOutcome> {
    const added = this.#changes.run<AddRegistrationOutcome>(async () => {
      const { id } = enrolment;
      if (this.#byId.size >= registryLimits.enrolmentsMax && !this.#byId.has(id)) return { result: 'full' };
      const failure = await this.#store(new Map(this.#byId).set(id, enrolment));
      return failure ?? { result: 'added' };
    });
    return (await added) ?? tooMany;
  }

  async remove({
    id,
    incarnation,
  }: Pick<StoredInstanceRegistration, 'id' | 'incarnation'>): Promise<RemoveRegistrationOutcome> {
    const removed = this.#changes.run<RemoveRegistrationOutcome>(async () => {
      if (this.#byId.get(id)?.incarnation !== incarnation) return { result: 'absent' };
      const next = new Map(this.#byId);
      next.delete(id);
      return (await this.#store(next)) ?? { result: 'removed' };
    });
    return (await removed) ?? tooMany;
  }

  /** All or nothing: when the change cannot be made durable, the file is put back as it was. */
  async #store(next: ReadonlyMap<string, StoredInstanceRegistration>): Promise<StorageFailure | undefined> {
    const failure = await this.#write(next);
    if (failure === undefined) {
      this.#byId = next;
      return undefined;
    }
    if (this.#isUnsure) await this.#write(this.#byId);
    if (!this.#isUnsure) return failure;
    return { ...failure, why: `${failure.why} (and it may turn up again after a restart)` };
  }

  async #write(
    enrolments: ReadonlyMap<string, StoredInstanceRegistration>,
  ): Promise<StorageFailure | undefined> {
    if (this.#file === undefined) return undefined;
    const bytes = Buffer.from(encodeStoredRegistrations([...enrolments.values()]));
    try {
      await this.#file.replace(bytes, () => {
        this.#isUnsure = true;
      });
      this.#isUnsure = false;
      return undefined;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      const noRoom = error.kind === 'full';
      const what = noRoom ? 'there is no disk space' : error.message.replace(/\.$/, '');
      return { result: 'failed', noRoom, why: `${this.#file.path} cannot be written: ${what}` };
    }
  }
}

const tooMany: StorageFailure = { result: 'failed', noRoom: false, why: 'too many registrations wait' };

function decode(bytes: Uint8Array): readonly StoredInstanceRegistration[] | undefined {
  return bytes.byteLength > limits.enrolmentsFileBytesMax
    ? undefined
    : decodeStoredRegistrations(Buffer.from(bytes).toString('utf8'));
}
