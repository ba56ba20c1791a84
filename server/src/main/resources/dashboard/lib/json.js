const TOKEN = /"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[^\s"{}[\],:]+|\S/g;
/** Deeper levels are not indented further, which bounds the result's length. */
const MAX_DEPTH = 20;

/**
 * Indents a JSON object or array, and leaves any other text as it is. Only white space changes: a round trip through
 * `JSON.stringify` would round large numbers, and drop or reorder keys.
 * @param {string} text
 */
export function indentJson(text) {
  try {
    if (typeof JSON.parse(text) !== "object") return text;
  } catch {
    return text;
  }
  let depth = 0;
  const newLine = () => `\n${"  ".repeat(Math.min(depth, MAX_DEPTH))}`;
  const tokens = (text.match(TOKEN) ?? []).map((token) => {
    if (token === "{" || token === "[") {
      depth++;
      return token + newLine();
    }
    if (token === "}" || token === "]") {
      depth--;
      return newLine() + token;
    }
    if (token === ",") return token + newLine();
    return token === ":" ? ": " : token;
  });
  return tokens.join("");
}
