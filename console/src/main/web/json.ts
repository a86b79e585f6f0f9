// Works on the tokens of JSON. Parsing it would round numbers beyond 2^53 and drop repeated keys.

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"?|[{}[\],:]|\s+|[^"{}[\],:\s]+/gs;
const INDENT_MAX = 40;

export const tokens = (json: string): string[] => json.match(TOKEN) ?? [];

/** Whether the text is a JSON object or array. */
export function isJson(text: string): boolean {
  if (!/^\s*[{[]/.test(text)) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Indents JSON, and leaves other text as it is. */
export function indented(text: string): string {
  if (!isJson(text)) return text;
  const all = tokens(text).filter((token) => token.trim());
  let depth = 0;
  const newLine = () => `\n${"  ".repeat(Math.min(depth, INDENT_MAX))}`;
  return all
    .map((token, index) => {
      if (opens(token)) {
        depth++;
        return closes(all[index + 1]) ? token : token + newLine();
      }
      if (closes(token)) {
        depth--;
        return opens(all[index - 1]) ? token : newLine() + token;
      }
      return token === "," ? `,${newLine()}` : token === ":" ? ": " : token;
    })
    .join("");
}

/** The JSON of each element of an array. */
export function elements(array: string): string[] {
  const found: string[] = [];
  let depth = 0;
  let element = "";
  for (const token of tokens(array.trim()).slice(1, -1)) {
    depth += opens(token) ? 1 : closes(token) ? -1 : 0;
    if (token === "," && depth === 0) {
      found.push(element.trim());
      element = "";
    } else {
      element += token;
    }
  }
  return element ? [...found, element.trim()] : found;
}

const opens = (token?: string) => token === "{" || token === "[";
const closes = (token?: string) => token === "}" || token === "]";
