import { HoldfastError } from 'holdfast/std';
import { describe, expect, it } from 'vitest';
import { readCatalogEnvironment } from './environment.ts';
import { parseProductsCsv, productsToCsv, readProducts } from './products-file.ts';

const head = 'name,price,quantity';
const read = (text: string) => parseProductsCsv(Buffer.from(text), 'f');

describe('the list of toys', () => {
  it('the product list has 21 toys with 100 of each by default', () => {
    const products = readProducts(readCatalogEnvironment({}).productsFile);
    const asked = [
      'Tux',
      'Uno',
      'Clue',
      'Lego',
      'Chess',
      'Barbie',
      'Bubbles',
      'Frisbee',
      'Twister',
      'Elephant',
    ];
    expect(products).toHaveLength(21);
    expect(products.slice(0, 10).map(({ name }) => name)).toEqual(asked);
    expect(products[0]).toEqual({ name: 'Tux', price: 15.99, quantity: 100 });
    expect(products.every(({ quantity }) => quantity === 100)).toBe(true);
  });

  it.each([
    ['quoted fields', '"name","price","quantity"\r\n"Pokémon","1299.5","1000"\r\n'],
    ['a header in any case and order', 'Quantity, NAME ,Price ($)\n1000, "Pokémon" ,1299.5'],
    ['semicolons and decimal commas', 'name;price;quantity\nPokémon;1.299,50 €;1.000'],
    ['tabs', 'name\tprice\tquantity\nPokémon \t1 299,5\t1\u202f000'],
    ['formatted numbers', `${head}\nPokémon,"$1,299.50 ","1,000"`],
    ['floating-point numbers', `${head}\nPokémon,1299.5000000000002,1.00E+03`],
    ['full-width digits', `${head}\nPokémon,１２９９．５,１０００`],
    ['a separator hint', 'sep=;\nname;price;quantity\nPokémon;1299.5;1000'],
    ['a PowerShell type line', `#TYPE System.Object\n${head}\nPokémon,1299.5,1000`],
    ['a title, empty rows and columns', `Toys,,,\n,,,\n,${head},\n\n,Pokémon,1299.5,1000,\n,,,\n \n`],
    ['other columns', `id,${head},notes\n1,Pokémon,1299.5,1000,"two\nlines"`],
    ['comments and a total', `${head}\n# new, for 2026\nPokémon,1299.5,1000\nTotal,,1000`],
    ['a repeated header and a decomposed accent', `${head}\r${head}\rPoke\u0301mon,1299.5,1000\r`],
  ])('the product list may have %s', (_what, text) => {
    const expected = [{ name: 'Pokémon', price: 1299.5, quantity: 1000 }];
    expect(read(text)).toEqual(expected);
    expect(parseProductsCsv(Buffer.from(`\ufeff${text}`, 'utf16le'), 'f')).toEqual(expected);
  });

  it('the product list may be in Windows-1252, with a warning', () => {
    const warnings: string[] = [];
    const bytes = Buffer.from(`${head}\r\nPok\xe9mon\x99,4.5,7\r\n`, 'latin1');
    const products = parseProductsCsv(bytes, 'f', (warning) => warnings.push(warning));
    expect(products).toEqual([{ name: 'Pokémon™', price: 4.5, quantity: 7 }]);
    expect(warnings).toEqual([expect.stringContaining('was read as windows-1252')]);
  });

  it('the product list is read back as it was written', () => {
    const names = [
      'Tux, the "penguin"',
      '12" doll',
      '=1+1',
      "'=1",
      "'tis",
      '#1 fan',
      'a;b',
      'a\nb',
      'Total',
    ];
    const products = names.map((name, index) => ({ name, price: index / 4, quantity: index }));
    expect(read(productsToCsv(products))).toEqual(products);
    expect(read(`${head}\n12" doll,1,1`)).toEqual([{ name: '12" doll', price: 1, quantity: 1 }]);
  });

  it.each<readonly [string, string]>([
    ['', 'f is not a valid list of toys: its first line must be name,price,quantity'],
    ['Tux,1,1', 'its first line must be'],
    [head, 'it has 0 toys'],
    [`${head},price\nTux,1,1,2`, 'line 1 has the column price twice.'],
    [`Toys\n${head}\nTux,1,1\n\nTux ,1,1`, 'line 5 has "Tux" for the second time.'],
    ...[
      [',1,1', 'a name of 0 characters'],
      ['Tux,1', 'the quantity ""'],
      ['Tux,1.999,1', 'the price "1.999", which can mean 1.999 or 1999'],
      ['Tux,1,"1,000"', 'the quantity "1,000", which can mean 1000 or 1'],
      ['Tux,0.999,1', 'the price "0.999": it must be'],
      ['Tux,-1,1', 'the price "-1"'],
      ['Tux,1,1.5', 'the quantity "1.5"'],
      ['Tux,15,99,1', 'more fields than the header'],
      ['"Tux,1,1', 'a quote that does not end'],
    ].map(([line, why]) => [`${head}\nUno,1,1\n${line}\nClue,1,1`, `line 3 has ${why}`] as const),
  ])('the product list is refused: %j', (text, words) => {
    expect(() => read(text)).toThrow(words);
  });

  it('throws when the product list file does not exist', () => {
    expect(() => readProducts('/nowhere/toys.csv')).toThrow(HoldfastError);
  });
});
