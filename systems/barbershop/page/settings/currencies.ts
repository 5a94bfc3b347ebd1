/** An ISO 4217 code of one country's currency begins with that country's code. */
const national =
  `AED AFN ALL AMD AOA ARS AUD AWG AZN BAM BBD BDT BHD BIF BMD BND BOB BRL BSD BTN BWP BYN BZD
  CAD CDF CHF CLP CNY COP CRC CUP CVE CZK DJF DKK DOP DZD EGP ERN ETB FJD FKP GBP GEL GHS GIP GMD GNF GTQ GYD
  HKD HNL HTG HUF IDR ILS INR IQD IRR ISK JMD JOD JPY KES KGS KHR KMF KPW KRW KWD KYD KZT LAK LBP LKR LRD LSL
  LYD MAD MDL MGA MKD MMK MNT MOP MRU MUR MVR MWK MXN MYR MZN NAD NGN NIO NOK NPR NZD OMR PAB PEN PGK PHP PKR
  PLN PYG QAR RON RSD RUB RWF SAR SBD SCR SDG SEK SGD SHP SLE SOS SRD SSP STN SYP SZL THB TJS TMT TND TOP TRY
  TTD TWD TZS UAH UGX USD UYU UZS VES VND VUV WST YER ZAR ZMW ZWG`.split(/\s+/);

/** The countries that use a common currency, or that of another country. */
const shared: Readonly<Record<string, string>> = {
  EUR: `AD AT AX BE BG BL CY DE EE ES FI FR GF GP GR HR IE IT LT LU LV MC ME MF MQ MT NL PM PT RE SI SK SM VA
    XK YT`,
  USD: 'AS BQ EC FM GU MH MP PR PW SV TC TL VG VI',
  XOF: 'BF BJ CI GW ML NE SN TG',
  XAF: 'CF CG CM GA GQ TD',
  XCD: 'AG AI DM GD KN LC MS VC',
  XCG: 'CW SX',
  XPF: 'NC PF WF',
  AUD: 'CC CX KI NF NR TV',
  NZD: 'CK NU TK',
  GBP: 'GG IM JE',
  DKK: 'FO GL',
  CHF: 'LI',
};

/** The currency that a new shop in this country is proposed. */
export function currencyOf(country: string): string | undefined {
  const common = Object.keys(shared).find((code) => shared[code]?.split(/\s+/).includes(country));
  const code = common ?? national.find((each) => each.slice(0, 2) === country);
  return Intl.supportedValuesOf('currency').find((each) => each === code);
}
