/** Bytes of a journal that are corrupted or missing. */
export interface Damage {
  /** The file's name in the journal's folder. */
  readonly file: string;
  /** The byte offset from which the file is unusable. */
  readonly offset: number;
  /** A phrase that describes the damage. */
  readonly what: string;
  /**
   * `tail`: no later write follows, so the record was either torn by a power cut or corrupted later; the two
   * look the same. `middle`: a later write follows, or so much data resembles one that this is assumed, so
   * the record was once intact. `snapshot`: a snapshot is damaged.
   */
  readonly where: 'middle' | 'tail' | 'snapshot';
  /** The position of the first record that is omitted, or of the snapshot. */
  readonly position: number;
}

/** Describes the damage in one sentence. */
export function describeDamage(damage: Damage, folder: string): string {
  const { file, offset, what, where } = damage;
  const rest = {
    tail: 'nothing of a later write follows',
    middle: 'what was written later follows',
    snapshot: 'the snapshot cannot be used',
  };
  return `${folder}/${file} is damaged at byte ${offset}: ${what}; ${rest[where]}.`;
}
