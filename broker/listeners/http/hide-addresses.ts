/** A word, and the punctuation of the sentence around it. */
const wordPattern = /(?<=^|\s)(\(?)(\S+?)([.,:;)]*)(?=\s|$)/g;

/** A word that is quoted, or has the form of a URL, an IP address, a domain name or a path. */
const addressPattern = /^(?!docs\/)(?:['"`]|.*[.:/\\@])/;

/** The words after which Node.js names a host, which may have no dot. */
const beforeHostPattern = /\b(?:ENOTFOUND|EAI_[A-Z]+|Host:|CN:) $/;

/**
 * Hides the addresses in a sentence for a caller who has not logged in. It goes by the form of each
 * word, because a sentence may quote a database server, its driver or a plugin. Servers put the
 * names of hosts, users and databases in quotes.
 */
export function hideAddresses(sentence: string): string {
  const shown = sentence.replace(wordPattern, (all, open, word, close, at) =>
    addressPattern.test(word) || beforeHostPattern.test(sentence.slice(0, at))
      ? `${open}[hidden]${close}`
      : all,
  );
  return shown === sentence ? sentence : `${shown} (The node's log has the full text.)`;
}
