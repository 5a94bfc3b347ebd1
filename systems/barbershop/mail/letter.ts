import { escapeMarkup } from 'holdfast/std';
import type { Shop } from '../contracts/shop.ts';
import type { MessageCatalog } from '../languages/messages.ts';
import { type MailSettings, pageLink, publicOriginOf } from './settings.ts';

interface LabelledLink {
  readonly label: string;
  readonly url: string;
}

/** What a mail says. */
export interface Letter {
  readonly shop: Pick<Shop, 'settings' | 'face'>;
  readonly messages: MessageCatalog;
  readonly subject: string;
  /** Left out until the address is verified, so that the shop cannot carry typed words to a stranger. */
  readonly recipientName?: string | undefined;
  readonly paragraphs: readonly string[];
  /** A code to type, with the sentence that introduces it. */
  readonly code?: { readonly label: string; readonly digits: string } | undefined;
  readonly action: LabelledLink;
  readonly list?: { readonly heading: string; readonly links: readonly LabelledLink[] };
  readonly closing?: string | undefined;
}

const defaultColour = { chosen: '#12463e', text: '#ffffff' };
const ink = '#1c1c1c';
const codeStyle = 'font-size:32px;font-weight:bold;letter-spacing:6px;margin:0';

export function letterAsText(letter: Letter, settings: MailSettings): string {
  const linkText = ({ label, url }: LabelledLink): string => `${label}:\n${url}`;
  const parts = [
    greetingOf(letter),
    ...letter.paragraphs,
    letter.code && `${letter.code.label}\n${letter.code.digits}`,
    linkText(letter.action),
    letter.list?.heading,
    ...(letter.list?.links ?? []).map(linkText),
    letter.closing,
    signatureOf(letter),
    ...legalLinksOf(letter, settings).map(linkText),
  ];
  return parts.filter(Boolean).join('\n\n');
}

/** The styles are inline, because many mail programs drop a style sheet. */
export function letterAsHtml(letter: Letter, settings: MailSettings): string {
  const { face } = letter.shop;
  const colour = face.colour ?? defaultColour;
  const logoUrl = face.logo_path && publicOriginOf(settings) + face.logo_path;
  const buttonStyle = `display:inline-block;padding:12px 20px;border-radius:8px;background:${colour.chosen};
    color:${colour.text};font-weight:bold;text-decoration:none`;
  const listed = (letter.list?.links ?? []).map((link) => `<p>${anchor(link, `color:${ink}`)}</p>`);
  const legalLinks = legalLinksOf(letter, settings).map((link) => anchor(link, `color:${ink}`));

  return `<!doctype html>
<html lang="${letter.messages.locale}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeMarkup(letter.subject)}</title>
</head>
<body style="margin:0;background:#fff;color:${ink}">
<div role="main" style="max-width:520px;margin:auto;padding:20px;font:16px/1.5 Arial,sans-serif">
${logoUrl ? `<img src="${escapeMarkup(logoUrl)}" alt="" height="56" style="max-width:100%">` : ''}
<h1 style="font-size:20px">${escapeMarkup(letter.shop.settings.name)}</h1>
${[greetingOf(letter), ...letter.paragraphs].map(paragraph).join('\n')}
${letter.code ? `${paragraph(letter.code.label)}<p style="${codeStyle}">${letter.code.digits}</p>` : ''}
<p>${anchor(letter.action, buttonStyle)}</p>
${paragraph(letter.list?.heading)}
${listed.join('\n')}
${paragraph(letter.closing)}
<div style="border-top:1px solid #ddd;font-size:14px;color:#555">
${paragraph(signatureOf(letter))}
<p>${legalLinks.join(' &middot; ')}</p>
</div>
</div>
</body>
</html>`;
}

const greetingOf = ({ recipientName: name, messages: { t } }: Letter): string =>
  name ? t('Hello {name},', { name }) : t('Hello,');

const signatureOf = ({ shop: { settings } }: Letter): string =>
  [settings.name, settings.address, settings.phone].filter(Boolean).join('\n');

function legalLinksOf({ shop: { face }, messages: { t } }: Letter, settings: MailSettings): LabelledLink[] {
  const links: LabelledLink[] = [];
  if (face.has_privacy) links.push({ label: t('Privacy notice'), url: pageLink(settings, '/privacy') });
  if (face.has_imprint) links.push({ label: t('Imprint'), url: pageLink(settings, '/imprint') });
  return links;
}

const paragraph = (text: string | undefined): string =>
  text ? `<p>${escapeMarkup(text).replaceAll('\n', '<br>')}</p>` : '';

const anchor = ({ label, url }: LabelledLink, style: string): string =>
  `<a href="${escapeMarkup(url)}" style="${style}">${escapeMarkup(label)}</a>`;
