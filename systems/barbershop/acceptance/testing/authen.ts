import { expect, it } from 'vitest';
import {
  anonymousHeaders,
  errorBody,
  expectedBadTokenResponse,
  expectedForbiddenResponse,
  expectedNoTokenResponse,
  expectResponses,
} from '../../testing/rows.ts';
import {
  type BarbershopFixture,
  signUpAndSignIn,
  testPassword,
  testUserFirstAndLastName,
} from '../../testing/stage.ts';

const unknown = errorBody('User not found.');
const tooLong = (length: number) => [`Ensure this field has no more than ${length} characters.`];
const rate = (user: unknown, rating: unknown) => `/users/patch/rating?user_id=${user}&new_rating=${rating}`;

/**
 * Tests authen through the gateway, with tokens or, in lab mode (`AUTH=lab`), with the unverified X-User
 * header.
 */
export function authenGatewayAcceptance(stage: () => BarbershopFixture): void {
  it('signs users up and in, with validation errors', () => signsPeopleUp(stage()));
  it('serves every authen route to a signed-in user', () => answersUsers(stage()));
  it('refuses anonymous authen requests, except in lab mode', () => knowsNobody(stage()));
  it('treats SQL and script in user fields as plain text', () => takesTexts(stage()));
}

async function signsPeopleUp(stage: BarbershopFixture): Promise<void> {
  const dora = { username: 'dora', password: testPassword, ...testUserFirstAndLastName };
  const required = ['This field is required.'];
  const all = { username: required, password: required, first_name: required, last_name: required };
  const long = {
    username: 'u'.repeat(33),
    password: 'p'.repeat(129),
    first_name: 'f'.repeat(17),
    last_name: 'l'.repeat(17),
    type: 'admin',
  };
  const problems = {
    username: tooLong(32),
    password: tooLong(128),
    first_name: tooLong(16),
    last_name: tooLong(16),
    type: ['"admin" is not a valid choice: customer or employee.'],
  };
  const unquoted = `{"username":"dora","password":${testPassword}}`;
  const invalid = errorBody('Invalid credentials.');
  const noText = [400, { password: ['This must be a text.'] }] as const;
  await expectResponses(stage, '/authen', {}, [
    ['POST', '/authen/signup', 400, all, {}],
    ['POST', '/authen/signup', 400, problems, long],
    ['POST', '/authen/signup', ...noText, { ...dora, password: [testPassword] }],
    ['POST', '/authen/signup', 201, errorBody('Successfully registered.'), dora],
    ['POST', '/authen/signup', 400, { username: ['A user with this username already exists.'] }, dora],
    ['POST', '/authen/signin', 200, { user_id: expect.any(Number), token: expect.any(String) }, dora],
    ['POST', '/authen/signin', 400, invalid, { ...dora, password: 'guessed' }],
    ['POST', '/authen/signin', 400, invalid, { ...dora, username: 'nobody' }],
    // Invalid JSON must not echo the password to the client or into its log.
    ['POST', '/authen/signin', 400, errorBody("The body is not JSON: Unexpected token 'k'."), unquoted],
  ]);
}

async function answersUsers(stage: BarbershopFixture): Promise<void> {
  const { anna, carl, isLab } = stage;
  const emil = await signUpAndSignIn(stage, 'emil', { type: 'employee' });
  const listed = { id: emil.id, ...testUserFirstAndLastName, rating: '4.5' };
  const inFull = { ...listed, username: 'emil', user_type: 'employee' };
  const message = expect.stringMatching(
    /^The instance of authenService running on 127\.0\.0\.1:\d+ is alive!$/,
  );
  await expectResponses(stage, '/authen', anna.headers, [
    ['PATCH', '/users/patch/rating', 400, errorBody('Both user_id and new_rating are required.')],
    ['PATCH', rate(emil.id, 'x'), 400, errorBody('Rating must be a valid number.')],
    ['PATCH', rate(emil.id, 5.1), 400, errorBody('Rating must be between 0 and 5.')],
    ['PATCH', rate(999_999, 4), 404, unknown],
    ['PATCH', rate(carl.id, 4), 403, errorBody('This is invalid transaction.')],
    ['PATCH', rate(emil.id, 4.5), 200, { message: 'Rating updated successfully.', new_rating: 4.5 }],
    ['GET', '/users/list/employee', 200, expect.arrayContaining([listed])],
    ['GET', '/list/employee', 200, expect.arrayContaining([listed])],
    [
      'GET',
      '/users/list/all',
      ...(isLab ? ([200, expect.arrayContaining([inFull])] as const) : expectedForbiddenResponse),
    ],
    ['GET', '/utilities/check', 400, errorBody('user_id to check was not provided.')],
    ['GET', '/utilities/check?user_id=999999', 400, unknown],
    [
      'GET',
      `/utilities/check?user_id=${emil.id}`,
      200,
      { ...testUserFirstAndLastName, user_type: 'employee' },
    ],
    ['GET', '/utilities/status', 202, { message }],
    ['POST', '/authen/refresh', 200, { user_id: anna.id, token: expect.any(String) }],
    ['DELETE', '/users/delete/999999', 404, unknown],
  ]);
  // In lab mode (`AUTH=lab`, no authentication) any user may delete any other user.
  if (!isLab) {
    await expectResponses(stage, '/authen', anna.headers, [
      ['DELETE', `/users/delete/${emil.id}`, ...expectedForbiddenResponse],
    ]);
  }
  const ownRating = isLab
    ? ([200, expect.any(Object)] as const)
    : ([403, errorBody('You cannot rate yourself.')] as const);
  await expectResponses(stage, '/authen', emil.headers, [
    ['PATCH', rate(emil.id, 5), ...ownRating],
    ['DELETE', `/users/delete/${emil.id}`, 204, undefined],
    [
      'DELETE',
      `/users/delete/${emil.id}`,
      ...(isLab ? ([404, unknown] as const) : expectedBadTokenResponse),
    ],
    // A revoked token does not block a public route.
    ['GET', '/list/employee', 200, expect.any(Array)],
  ]);
}

async function knowsNobody(stage: BarbershopFixture): Promise<void> {
  const fred = await signUpAndSignIn(stage, 'fred', { type: 'employee' });
  for (const nobody of anonymousHeaders(stage)) {
    const open = (status: number, body: unknown) =>
      stage.isLab ? ([status, body] as const) : expectedNoTokenResponse;
    await expectResponses(stage, '/authen', nobody, [
      ['GET', '/users/list/all', ...open(200, expect.any(Array))],
      ['GET', `/utilities/check?user_id=${fred.id}`, ...open(200, expect.any(Object))],
      ['PATCH', rate(fred.id, 1), ...open(200, expect.any(Object))],
      ['DELETE', `/users/delete/${fred.id}`, ...open(204, undefined)],
      ['POST', '/authen/refresh', ...expectedNoTokenResponse],
      ['POST', '/authen/password', ...expectedNoTokenResponse],
      ['POST', '/authen/signout', ...expectedNoTokenResponse],
    ]);
  }
}

async function takesTexts(stage: BarbershopFixture): Promise<void> {
  const given = { first_name: '<script>a()', last_name: `'); DROP TABLE--` };
  const { id } = await signUpAndSignIn(stage, `"' OR 1=1 --<b>`, { ...given, type: 'employee' });
  const { text, headers } = await stage.shop.ask('GET', '/authen/users/list/employee');
  expect(headers.get('content-type')).toMatch(/^application\/json/);
  expect(JSON.parse(text)).toContainEqual({ id, ...given, rating: '0.0' });
  const sql = encodeURIComponent(`${id} OR 1=1; DROP TABLE users --`);
  await expectResponses(stage, '/authen', stage.anna.headers, [
    [
      'POST',
      '/authen/signin',
      400,
      errorBody('Invalid credentials.'),
      { username: `anna' --`, password: testPassword },
    ],
    ['PATCH', rate(sql, 1), 404, unknown],
    ['PATCH', rate(id, sql), 400, errorBody('Rating must be a valid number.')],
    ['GET', `/utilities/check?user_id=${sql}`, 400, unknown],
    ['GET', `/users/list/employee?after=${sql}`, 400, errorBody('after must be the id of a user.')],
    ['DELETE', `/users/delete/${sql}`, 404, unknown],
  ]);
}
