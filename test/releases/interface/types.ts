/** Turns types of TypeScript into the paths of a record. */
import {
  API,
  SignatureKind,
  SymbolFlags,
  TypeFlags,
  type Checker,
  type Project,
  type StringLiteralType,
  type Type,
  type TypeReference,
  type UnionType,
} from 'typescript/sync';
import { kindOfText, type InterfaceRecord } from './record.ts';

export function withProject<T>(config: string, work: (project: Project) => T): T {
  const api = new API();
  try {
    return work(api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config)!);
  } finally {
    api.close();
  }
}

const scalars: readonly (readonly [flags: number, kind: string])[] = [
  [TypeFlags.StringLike, 'string'],
  [TypeFlags.NumberLike, 'number'],
  [TypeFlags.BooleanLike, 'boolean'],
  [TypeFlags.BigIntLike, 'bigint'],
  [TypeFlags.Null, 'null'],
  [TypeFlags.VoidLike, 'undefined'],
  [TypeFlags.Any | TypeFlags.Unknown, 'unknown'],
];

/** Types of the platform, whose members are not replab's. */
const foreign = new Set(['AbortSignal', 'Map', 'ReadonlyMap', 'Set', 'ReadonlySet', 'Buffer', 'Uint8Array']);

interface Shape {
  readonly kind: string | null;
  /** Each step continues the path: `.name`, `.*` for any name, `[]`, `(0)` for an argument, `()` for a result. */
  readonly parts: readonly (readonly [step: string, type: Type])[];
}

export class TypeWalker {
  readonly #checker: Checker;
  readonly #record: InterfaceRecord;
  /** Each question to the compiler is a message to another process. */
  readonly #shapes = new Map<Type, Shape>();
  readonly #findSection: (type: Type) => string | undefined;

  /** `findSection` names the types that have a section of their own. Other sections only refer to them. */
  constructor(checker: Checker, record: InterfaceRecord, findSection: (type: Type) => string | undefined) {
    this.#checker = checker;
    this.#record = record;
    this.#findSection = findSection;
  }

  add(section: string, type: Type, path = '', outer: readonly Type[] = []): void {
    const own = path === '' ? undefined : this.#findSection(type);
    if (own !== undefined) return this.#record.add(section, path, own);
    const { kind, parts } = this.#shapeOf(type);
    if (kind !== null) this.#record.add(section, path || '.', kind);
    if (outer.includes(type)) return;
    for (const [step, part] of parts) this.add(section, part, path + step, [...outer, type]);
  }

  findField(type: Type, name: string): Type | undefined {
    return this.#shapeOf(type).parts.find(([step]) => step === `.${name}`)?.[1];
  }

  /** The texts that a value of this type can be; none if it can be any. */
  listWords(type: Type | undefined): string[] {
    if (type === undefined) return [];
    if (type.flags & TypeFlags.Union)
      return this.#shapeOf(type).parts.flatMap(([, one]) => this.listWords(one));
    return type.flags & TypeFlags.StringLiteral ? [(type as StringLiteralType).value] : [];
  }

  #shapeOf(type: Type): Shape {
    const shape = this.#shapes.get(type) ?? this.#inspect(type);
    this.#shapes.set(type, shape);
    return shape;
  }

  #inspect(type: Type): Shape {
    const checker = this.#checker;
    const { flags } = type;
    const anyOf = (types: readonly Type[]): Shape => ({ kind: null, parts: types.map((one) => ['', one]) });
    if (flags & TypeFlags.StringLiteral)
      return { kind: kindOfText((type as StringLiteralType).value), parts: [] };
    const scalar = scalars.find(([mask]) => flags & mask);
    if (scalar !== undefined) return { kind: scalar[1], parts: [] };
    if (flags & TypeFlags.Never) return anyOf([]);
    if (flags & TypeFlags.Union) return anyOf((type as UnionType).getTypes());
    if (flags & TypeFlags.Instantiable)
      return anyOf([checker.getBaseConstraintOfType(type) ?? checker.getUnknownType()]);
    const name = type.getSymbol()?.name ?? '';
    if (foreign.has(name)) return { kind: name, parts: [] };
    if (name === 'Promise') return { ...anyOf(checker.getTypeArguments(type as TypeReference)), kind: name };
    const indexed = checker.getIndexInfosOfType(type).map(({ valueType }) => valueType);
    if (indexed.length > 0 && checker.isArrayLikeType(type))
      return { kind: 'array', parts: [['[]', indexed[0]!]] };
    const symbols = checker
      .getPropertiesOfType(type)
      .filter((one) => !one.name.includes('#') && !(one.flags & SymbolFlags.Prototype));
    if (symbols.length === 0 && indexed.length === 0) return this.#inspectCall(type);
    const fields = checker
      .getTypeOfSymbol(symbols)
      .map((one, i) => [`.${symbols[i]!.name.replace(/^.*(@\w+)@\d+$/, '$1')}`, one] as const);
    return { kind: 'object', parts: [...fields, ...indexed.map((one) => ['.*', one] as const)] };
  }

  #inspectCall(type: Type): Shape {
    const checker = this.#checker;
    // The last overload is the general one.
    const call = checker.getSignaturesOfType(type, SignatureKind.Call).at(-1);
    if (call === undefined) return { kind: 'object', parts: [] };
    const parameters = call
      .getParameters()
      .map((_, i) => [`(${i})`, checker.getParameterType(call, i)] as const);
    return { kind: 'function', parts: [...parameters, ['()', checker.getReturnTypeOfSignature(call)]] };
  }
}
