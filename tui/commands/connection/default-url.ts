/** The address that a node listens on by default. */
export const defaultUrl = 'http://127.0.0.1:7470';
