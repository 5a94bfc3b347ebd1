// Written by `holdfast db types` from the migrations. Do not edit it.
import type { TimestampColumn } from 'holdfast';

export interface Tables {
  account: {
    id: string;
    userId: string;
    accountId: string;
    providerId: string;
    password: string | null;
    scope: string | null;
    accessToken: string | null;
    refreshToken: string | null;
    idToken: string | null;
    accessTokenExpiresAt: TimestampColumn | null;
    refreshTokenExpiresAt: TimestampColumn | null;
    createdAt: TimestampColumn;
    updatedAt: TimestampColumn;
  };
  orders: {
    id: string;
    user_id: string;
    title: string;
    copies: number;
    glossy: boolean;
    status: string;
    file_name: string;
    file_type: string;
    file: Uint8Array;
  };
  session: {
    id: string;
    userId: string;
    token: string;
    ipAddress: string | null;
    userAgent: string | null;
    expiresAt: TimestampColumn;
    createdAt: TimestampColumn;
    updatedAt: TimestampColumn;
  };
  user: {
    id: string;
    name: string;
    email: string;
    emailVerified: boolean;
    image: string | null;
    createdAt: TimestampColumn;
    updatedAt: TimestampColumn;
  };
  verification: {
    id: string;
    identifier: string;
    value: string;
    expiresAt: TimestampColumn;
    createdAt: TimestampColumn;
    updatedAt: TimestampColumn;
  };
}
