/** The plain text from one heading of a page to the next. */
export interface Section {
  readonly url: string;
  /** The title of the page. */
  readonly page: string;
  readonly heading: string;
  readonly text: string;
}
