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
    ['a heading in cents', 'name,Price (in cents),quantity (pcs)\nPokémon,129950,1000'],
    ['a cent sign in the heading', 'name,price ¢,quantity\nPokémon,129950,1000'],
    ['a price in cents', `${head}\nPokémon,129950¢,1000 pcs`],
    ['a full-width cent sign', `${head}\nPokémon,129950￠,1000`],
    ['dollars under a heading in cents', 'name,price (cents),quantity\nPokémon,$1299.50,1000'],
    ['a currency as a code and as a sign', 'name,price (USD),quantity\nPokémon,$1299.50,1000'],
    ['remarks in headings', 'name,price (incl. VAT),quantity (available)\nPokémon,1299.5,1000'],
    ['full-width brackets', 'name,price （cents）,quantity （available）\nPokémon,129950,1000'],
    ['a net price', 'name,Price (net),Quantity (in stock)\nPokémon,1299.5,1000'],
    [
      'a remark beside a unit',
      'name;price (cents, incl. 7,7% VAT);quantity (on hand)\nPokémon;129950;1000',
    ],
    ['a remark beside a sign', 'name,Price € (gross),quantity\nPokémon,1299.5,1000'],
    ...['1 299,50 kr', 'kr. 1.299,50', '1299,50 kr.', '1 299,50 zł', '1 299,50 Kč', '1299,50 Kc\u030c'].map(
      (price) => [`the price ${price}`, `name;price;quantity\nPokémon;${price};1000`],
    ),
    ['a currency column', 'name;price (kr);quantity;currency\nPokémon;1299,50;1000;SEK'],
    ['a sign with its country beside the code', `${head},currency\nPokémon,US$1299.50,1000,USD`],
    ['a currency that is spelled out', `${head},currency\nPokémon,$1299.50,1000,US Dollar`],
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

  it('a currency column may spell one currency in several ways', () => {
    expect(read(`${head},currency\nTux,1,1,SEK\nUno,1,1,sek.\nClue,1,1,ＳＥＫ\nLego,1,1,kr`)).toHaveLength(
      4,
    );
  });

  it('a dash stands for the decimals of a whole price', () => {
    expect(read('name;price;quantity\nTux;1.299,- Kč;5')).toEqual([
      { name: 'Tux', price: 1299, quantity: 5 },
    ]);
  });

  it('a product list in a code page is refused', () => {
    const bytes = Buffer.from(`${head}\r\nPok\xe9mon\x99,4.5,7\r\n`, 'latin1');
    expect(() => parseProductsCsv(bytes, 'toys.csv')).toThrow(/toys.csv .* line 2 .* save it as UTF-8/);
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
    ['name,price ($000),quantity\nTux,1,1', 'line 2 has the price "1" in the unknown unit "$000"'],
    ['name,price,quantity (dozens)\nTux,1,1', 'in the unknown unit "dozens"'],
    [`${head}\nTux,$1,1\nUno,1 €,1`, 'line 3 has the price "1 €" in €, after a price in $'],
    ['name,price (net wholesale),quantity\nTux,1,1', 'in the unknown unit "wholesale"'],
    ['name,price (per 100),quantity\nTux,1,1', 'in the unknown unit "100"'],
    ['name,price (net %),quantity\nTux,1,1', 'in the unknown unit "%"'],
    ['name,price (net),quantity\nTux,1,1\nname,price (gross),quantity\nUno,1,1', 'line 3 has'],
    [`${head}\nTux,1 kr,1\nUno,1 zł,1`, 'in zł, after a price in kr'],
    [
      `${head},Currency\nTux,1,1,usd\nUno,1,1,\nClue,1,1,EUR`,
      'line 4 has the currency "EUR", after a price in USD',
    ],
    [`${head},currency\nTux,1,1,Pound\nUno,1,1,Yen`, 'write all prices in one currency'],
    [`${head},currency\nTux,CA$1,1,USD`, 'write all prices in one currency'],
    [`${head},currency\nTux,$1,1,EUR`, 'write all prices in one currency'],
    [`${head}\nTux,1 USD,1\nUno,1 CAD,1`, 'write all prices in one currency'],
    [`${head}\nTux,1,1\nname,price (cents),quantity\nUno,50,1`, 'line 3 has'],
    [`${head},notes\nTux,1,299.00,100,`, 'line 2 has 1,299.00, which can be one number or two fields'],
    [`${head},notes\nTux,$1,299.00,100`, 'line 2 has $1,299.00, which can be'],
    [`${head},notes\nUno,1,1\nTux,15,99,100`, 'line 3 has 15,99, which can be'],
    [`${head},notes\nTux,1.50,1,000,`, 'line 2 has 1,000, which can be'],
    ['name,quantity,price,notes\nTux,5,1,299.00', 'line 2 has 1,299.00, which can be'],
    ['name,cost,price,quantity,notes\nTux,1,100.00,1500,7,', 'line 2 has 1,100.00, which can be'],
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
      ['Tux,50.5¢,1', 'the price "50.5¢": it must be a whole number of cents'],
      ['Tux,50 GBX,1', 'the price "50 GBX" in the unknown unit "GBX"'],
      ['Tux,1,5 DOZ', 'the quantity "5 DOZ" in the unknown unit "DOZ"'],
      ['Tux,1,$5', 'the quantity "$5" in the unknown unit "$"'],
      ['"Tux,1,1', 'a quote that does not end'],
    ].map(([line, why]) => [`${head}\nUno,1,1\n${line}\nClue,1,1`, `line 3 has ${why}`] as const),
  ])('the product list is refused: %j', (text, words) => {
    expect(() => read(text)).toThrow(words);
  });

  it.each([
    `${head},age\nTux,5,100,3`,
    `${head}\nTux,5,100,`,
    `${head}\nTux,5,100.00`,
    `${head},notes\nTux,5,100,new,`,
  ])('neighbouring numbers stay apart in %j', (text) => {
    expect(read(text)).toEqual([{ name: 'Tux', price: 5, quantity: 100 }]);
  });

  it('throws when the product list file does not exist', () => {
    expect(() => readProducts('/nowhere/toys.csv')).toThrow(HoldfastError);
  });
});
