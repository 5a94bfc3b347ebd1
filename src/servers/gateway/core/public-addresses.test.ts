import { expect, it } from 'vitest';
import { rewriteHeaderUrls } from './public-addresses.ts';

const route = {
  prefix: '/plain',
  path: '/a/b?q',
  isBare: false,
  rewriteLocation: true,
  rewriteCookies: true,
};

function translated(name: string, value: string, other = {}, authority = '127.0.0.1:8080'): string {
  const lines = rewriteHeaderUrls(
    `${name}: ${value}\r\nx-location: /x\r\n`,
    { ...route, ...other },
    authority,
  );
  expect(lines.endsWith('\r\nx-location: /x\r\n')).toBe(true);
  return lines.slice(name.length + 2, lines.indexOf('\r'));
}

it.each([
  ['/new', '/plain/new'],
  ['/', '/plain/'],
  ['/new?next=/a/../b#c', '/plain/new?next=/a/../b#c'],
  ['/caf\xc3\xa9', '/plain/caf\xc3\xa9'],
  ['/plainer', '/plain/plainer'],
  ['/plain/new', '/plain/new'],
  ['/plain/new', '/plain/plain/new', { path: '/plain/old' }],
  ['/../other', '/plain/other'],
  ['http://127.0.0.1:8080/new?a', '/plain/new?a'],
  ['HTTPS://127.0.0.1:8080/new', '/plain/new'],
  ['//localhost:8080/new', '/plain/new'],
  ['http://127.0.0.1:8080', '/plain/'],
  ['http://127.0.0.1:8080?a', '/plain/?a'],
  ['http://127.0.0.1:8080/new', '/new', { prefix: '' }],
  ['http://127.0.0.1:8080//other.example/', '/.//other.example/', { prefix: '' }],
  ['/new', '/new', { prefix: '' }],
  ['http://127.0.0.1:80801/new', 'http://127.0.0.1:80801/new'],
  ['http://127.0.0.1:8081/new', 'http://127.0.0.1:8081/new'],
  ['https://other.example/new', 'https://other.example/new'],
  ['//other.example/new', '//other.example/new'],
  ['app://127.0.0.1:8080/new', 'app://127.0.0.1:8080/new'],
  ['mailto:a@b.example', 'mailto:a@b.example'],
  ['next', 'next'],
  ['../next', '../next'],
  ['?page=2', '?page=2'],
  ['../../next', '/plain/next'],
  ['login', '/plain/login', { path: '/', isBare: true }],
  ['/new', '/new', { rewriteLocation: false }],
])('Location %s becomes %s', (value, expected, other = {}) => {
  expect(translated('Location', value, other)).toBe(expected);
});

it('rewrites a Location that names the instance by IPv6 address or without port 80', () => {
  expect(translated('location', 'http://[::1]:8080/new', {}, '[::1]:8080')).toBe('/plain/new');
  expect(translated('location', 'http://orders/new', {}, 'orders:80')).toBe('/plain/new');
});

it.each([
  ['Content-Location', '/doc', '/plain/doc'],
  ['Refresh', '5; URL=/new', '5; URL=/plain/new'],
  ['Refresh', "0;url='http://127.0.0.1:8080/new'", "0;url='/plain/new'"],
  ['Refresh', '5', '5'],
  ['Set-Cookie', 'a=1; Path=/; HttpOnly', 'a=1; Path=/plain; HttpOnly'],
  ['Set-Cookie', 'path=/x;path = /admin', 'path=/x;path = /plain/admin'],
  ['Set-Cookie', 'a=1; Path=/plain', 'a=1; Path=/plain'],
  ['Set-Cookie', 'a=1', 'a=1'],
  ['Set-Cookie', 'a=1', 'a=1; Path=/plain', { path: '/', isBare: true }],
  ['Set-Cookie', '__Host-a=1; Secure; Path=/', '__Host-a=1; Secure; Path=/'],
  ['Set-Cookie', 'a=1; Domain=127.0.0.1; Secure', 'a=1; Secure'],
  ['Set-Cookie', 'a=1; Domain=shop.example', 'a=1; Domain=shop.example'],
  ['Set-Cookie', 'a=1; Path=/', 'a=1; Path=/', { prefix: '' }],
  ['Set-Cookie', 'a=1; Path=/', 'a=1; Path=/', { rewriteCookies: false }],
])('%s: %s becomes %s', (name, value, expected, other = {}) => {
  expect(translated(name, value, other)).toBe(expected);
});
