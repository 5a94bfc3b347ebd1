/**
 * Tells the migrations of a folder from the scripts that undo them. A file is left out if a tool's naming
 * says so, or if it is the counterpart of another. Any other name is weighed against the file's effect.
 */
import { must } from '../../../../foundation/std/index.ts';
import {
  declaredDirectionOf,
  type ScriptName as Script,
  scriptNameOf,
  sortedByKey,
  versionKeyOf,
} from '../file-names.ts';
import { effectOf, exceeds, type ScriptEffect } from './effects.ts';
import { wasFormerlySkipped } from './former-reading.ts';

export type Direction = 'up' | 'undo' | 'unclear';

const upWords = ['up', 'do'];
const undoWords = ['down', 'undo', 'rollback', 'revert'];

/** These words leave no file out, but make it doubtful beside another file of its version. */
const doubtfulWords = [...undoWords, 'downgrade', 'reverse'];

/** Whether two titles differ only in that the first says "down" where the second says "up", or nothing. */
function isCounterpart({ words }: Script, up: Script): boolean {
  return words.some((word, index) => {
    if (!undoWords.includes(word)) return false;

    const spellings = [words.toSpliced(index, 1), ...upWords.map((each) => words.with(index, each))];
    return spellings.some((each) => each.join() === up.words.join());
  });
}

const saysUp = (up: Script, undo: Script): boolean => up.words.length === undo.words.length;
const orderKeyOf = ({ name }: Script): string => `${versionKeyOf(name)} ${name.slice(0, -'.sql'.length)}`;

export class ScriptDirections {
  readonly #scripts: readonly Script[];
  readonly #read: (name: string) => string;

  /** `names` are the folder's SQL files, and `read` returns the up sections of one. */
  constructor(names: readonly string[], read: (name: string) => string) {
    this.#scripts = sortedByKey(names.map(scriptNameOf), orderKeyOf);
    this.#read = read;
  }

  of(name: string): Direction {
    const declared = declaredDirectionOf(name);
    // Flyway's `V` is also used as a mere prefix, in pairs such as `V1__a.sql` and `V1__a.down.sql`.
    const isFinal = declared !== undefined && (!name.startsWith('V') || /\.up\.sql$/i.test(name));
    if (isFinal) return declared;

    const found = this.#scripts.find((each) => each.name === name);
    const script = must(found, `the script ${name}`);
    const saysOnlyUndo = script.words.length === 1 && undoWords.includes(script.words[0] ?? '');
    if (script.version === undefined) return saysOnlyUndo || wasFormerlySkipped(name) ? 'undo' : 'up';

    const siblings = this.#scripts.filter((each) => each !== script && each.version === script.version);
    if (/\.down\.sql$/i.test(name)) {
      const hasUpFiles = this.#scripts.some((each) => /\.up\.sql$/i.test(each.name));
      if (hasUpFiles || siblings.length > 0) return 'undo';
    }
    if (saysOnlyUndo && wasFormerlySkipped(name) && siblings.length > 0) return 'undo';

    const counterpart = siblings.find((each) => isCounterpart(script, each));
    if (counterpart !== undefined) return this.#besideCounterpart(script, counterpart);
    if (declared !== undefined && !wasFormerlySkipped(name)) return declared;

    const direction = this.#besideSiblings(script, siblings);
    return direction === 'up' ? this.#afterEarlierVersions(script) : direction;
  }

  #effectOf(later: Script, earlier: Script): ScriptEffect {
    return effectOf(this.#read(later.name), this.#read(earlier.name));
  }

  /** Two files of one day, such as `thumbs-up` and `thumbs-down`, may both be migrations. */
  #besideCounterpart(script: Script, up: Script): Direction {
    const bothCreate = this.#effectOf(script, up) === 'creates' && this.#effectOf(up, script) === 'creates';
    if (!bothCreate) return 'undo';
    return wasFormerlySkipped(script.name) ? 'unclear' : 'up';
  }

  #besideSiblings(script: Script, siblings: readonly Script[]): Direction {
    const outerWords = [script.words.at(0), script.words.at(-1)];
    const isDoubtful = doubtfulWords.some((word) => outerWords.includes(word));
    const candidates = siblings.filter((each) => isDoubtful || orderKeyOf(each) < orderKeyOf(script));
    const effects = candidates.map((each) => this.#effectOf(script, each));

    if (effects.includes('undoes')) return wasFormerlySkipped(script.name) ? 'undo' : 'unclear';
    return isDoubtful && effects.some((effect) => exceeds(effect, 'creates')) ? 'unclear' : 'up';
  }

  /**
   * An undo script may have a number of its own. So has a migration that reverts an earlier one, and a name
   * such as `7_revert_prices.sql` is therefore not in doubt.
   */
  #afterEarlierVersions(script: Script): Direction {
    const up = this.#earlierCounterpartOf(script);
    const isNamedDown = wasFormerlySkipped(script.name);

    if (up !== undefined && isNamedDown) {
      const effect = this.#effectOf(script, up);
      if (effect === 'undoes') return 'undo';
      if (effect !== 'creates') return saysUp(up, script) && this.#hasProvenUndo() ? 'undo' : 'unclear';
    }
    if (up !== undefined && saysUp(up, script) && exceeds(this.#effectOf(script, up), 'changes')) {
      return 'unclear';
    }

    const hasUndoExtension = undoWords.some((word) => script.name.toLowerCase().endsWith(`.${word}.sql`));
    if (hasUndoExtension) return 'unclear';

    const previous = this.#scripts[this.#scripts.indexOf(script) - 1];
    const mayUndoPrevious = isNamedDown && previous !== undefined;
    return mayUndoPrevious && this.#effectOf(script, previous) === 'undoes' ? 'unclear' : 'up';
  }

  #earlierCounterpartOf(script: Script): Script | undefined {
    if (!script.words.some((word) => undoWords.includes(word))) return undefined;
    return this.#scripts
      .slice(0, this.#scripts.indexOf(script))
      .findLast((up) => isCounterpart(script, up));
  }

  /** One proven pair shows how the folder names its pairs. */
  #hasProvenUndo(): boolean {
    return this.#scripts.some((script) => {
      const up = wasFormerlySkipped(script.name) ? this.#earlierCounterpartOf(script) : undefined;
      return up !== undefined && this.#effectOf(script, up) === 'undoes';
    });
  }
}
