const listItem = String.raw`[\w"$.>-]+(?: as [\w".>-]+)?`;
const longList = new RegExp(`(?<=[ (])((?:${listItem}, ?){2})${listItem}(?:, ?${listItem})+`, 'gi');

/** An ORM names each column, and so buries the tables and conditions. A long statement keeps two items of each list. */
export function shortenLists(statement: string): string {
  return statement.length <= 80 ? statement : statement.replaceAll(longList, '$1…');
}
