import type { NewServiceToken } from '../client/client.ts';

/** The secret of a new token: the token itself, or its SQS key as two environment variables. */
export const secretText = ({ token, accessKeyId, secretAccessKey }: NewServiceToken) =>
  accessKeyId
    ? `AWS_ACCESS_KEY_ID=${accessKeyId}\nAWS_SECRET_ACCESS_KEY=${secretAccessKey}`
    : token;
