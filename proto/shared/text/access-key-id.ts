// The `accessKeyId` of an SQS key is its token's id in another spelling.

export const accessKeyIdOf = (tokenId: string): string =>
  `CQ${Buffer.from(tokenId, 'base64url').toString('hex').toUpperCase()}`;

/** The id of a key's token. Undefined if the text does not have the form of an `accessKeyId`. */
export const tokenIdIn = (text: string): string | undefined =>
  /^CQ[0-9A-F]{32}$/.test(text)
    ? Buffer.from(text.slice(2), 'hex').toString('base64url')
    : undefined;
