import { readFile } from 'node:fs/promises';
import { escapeMarkup } from 'holdfast/std';
import { loadMessages } from '../../../languages/files.ts';
import { publicOriginOf } from '../../../mail/settings.ts';
import type { BookingContext } from '../../actions/context.ts';
import { readLetterhead } from '../../store/shop.ts';

const builtPage = new URL('../../../page/dist/index.html', import.meta.url);

/** The headers with which the gateway serves the page at its other addresses. */
export const pageHeaders = {
  'content-type': 'text/html; charset=utf-8',
  'cache-control': 'no-cache',
  'referrer-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
  'content-security-policy': [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self' data:",
    "font-src 'self' data:",
    "media-src 'self'",
    "manifest-src 'self'",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'self'",
    "frame-ancestors 'none'",
  ].join('; '),
};

/** Returns the page with the shop's title, description and image, because a link preview runs no script. */
export async function pageWithLinkPreview({
  database,
  config,
}: Pick<BookingContext, 'database' | 'config'>): Promise<string> {
  const { settings, face } = await readLetterhead(database);
  const { t } = await loadMessages(undefined, settings);
  const title = face.title || settings.name;
  const description =
    face.about || [t('Book an appointment'), settings.address].filter(Boolean).join(' · ');
  const imagePath = face.cover_path ?? face.logo_path;

  const tags = [
    `<title>${escapeMarkup(title)}</title>`,
    metaTag('name', 'description', description),
    metaTag('name', 'twitter:card', face.cover_path === null ? 'summary' : 'summary_large_image'),
    metaTag('property', 'og:type', 'website'),
    metaTag('property', 'og:site_name', settings.name),
    metaTag('property', 'og:title', title),
    metaTag('property', 'og:description', description),
  ];
  if (imagePath !== null) tags.push(metaTag('property', 'og:image', publicOriginOf(config) + imagePath));

  // In a replacement string, a `$` of the owner's text would have a meaning.
  return (await readFile(builtPage, 'utf8')).replace('<title>Barbershop</title>', () => tags.join('\n'));
}

const metaTag = (attribute: 'name' | 'property', key: string, content: string): string =>
  `<meta ${attribute}="${key}" content="${escapeMarkup(content)}">`;
