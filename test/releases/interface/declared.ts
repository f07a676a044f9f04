/**
 * Reads from the types of a checkout's source which JSON it can print. So the record also has the fields that only a rare
 * failure or a real database brings out.
 */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  isCallExpression,
  isNewExpression,
  isObjectLiteralExpression,
  isPropertyAssignment,
  isTemplateExpression,
  type Node,
  type TemplateExpression,
} from 'typescript/ast';
import { type Type } from 'typescript/sync';
import { InterfaceRecord } from './record.ts';
import { TypeWalker, withProject } from './types.ts';

export function readDeclaredJson(checkout: string): InterfaceRecord {
  return withProject(join(checkout, 'tsconfig.json'), ({ program, checker }) => {
    const record = new InterfaceRecord();
    const findSchema = (type: Type): string | undefined =>
      walker.listWords(walker.findField(type, 'schema'))[0];
    const walker: TypeWalker = new TypeWalker(checker, record, findSchema);
    const typeOf = (node: Node): Type => checker.getTypeAtLocation(node);

    /** The arguments of the call are a name and, after it, the fields. */
    const addNamed = (kind: string, args: readonly Node[]): void => {
      const at = args.findIndex((one) => walker.listWords(typeOf(one)).length > 0);
      if (at === -1) return;
      const names = walker.listWords(typeOf(args[at]!));
      // A call that passes on any error says nothing about the facts of a certain one.
      if (names.includes('internal') && names.length > 1) return;
      for (const name of names) {
        record.add(`${kind} ${name}`, '.', 'object');
        if (at + 1 < args.length) walker.add(`${kind} ${name}`, typeOf(args[at + 1]!));
      }
    };
    const expand = ({ head, templateSpans: [span] }: TemplateExpression): string[] =>
      walker.listWords(typeOf(span!.expression)).map((word) => `${head.text}${word}${span!.literal.text}`);
    const visit = (node: Node): void => {
      if (
        isPropertyAssignment(node) &&
        node.name.getText() === 'schema' &&
        isObjectLiteralExpression(node.parent)
      ) {
        const schemas = isTemplateExpression(node.initializer)
          ? expand(node.initializer)
          : walker.listWords(typeOf(node.initializer));
        for (const schema of schemas) if (isPrinted.test(schema)) walker.add(schema, typeOf(node.parent));
      } else if (isNewExpression(node) && node.expression.getText() === 'ReplabError') {
        addNamed('error', node.arguments ?? []);
      } else if (isCallExpression(node) && emitsEvent.test(node.getText())) {
        addNamed('event', node.arguments);
      } else if (isObjectLiteralExpression(node) && isEventLiteral.test(node.getText())) {
        addNamed(
          'event',
          node.properties.filter(isPropertyAssignment).map(({ initializer }) => initializer),
        );
      }
      node.forEachChild(visit);
    };
    for (const path of globSync(join(checkout, 'src/**/*.ts'))) {
      if (
        /schema:|', fields: |new ReplabError|(trace|emit|note|#event|events\.append)\(/.test(
          readFileSync(path, 'utf8'),
        )
      )
        program.getSourceFile(path)?.forEachChild(visit);
    }
    // Fields of the type `Facts` have no names that a program could rely on.
    for (const paths of record.sections.values()) paths.delete('.*');
    return record;
  });
}

const emitsEvent = /^(note\('|[\w.#?!]*(\btrace|\bemit|#event|\bevents\.append|\bnode\.note)(\?\.)?\()/;
const isEventLiteral = /^\{ name: '[\w-]+', fields: /;

/** Only replab reads the record of a cluster, and migrations may change it. */
const isPrinted = /^replab\.(?!cluster\/)/;
