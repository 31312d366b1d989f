// @ts-check
// Reads declarations and their doc comments from TypeScript files.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseSync } from 'oxc-parser';

/** @typedef {{ name: string, types: string[], isOptional: boolean, doc: string, node: Node, file: Declarations }} Property With the members of its union. */
/** @typedef {readonly Property[]} Form The properties of one member of a union. */
/** @typedef {import('oxc-parser').Node} Node */

/** One parsed file. */
export class Declarations {
  #path;
  #text;
  #parsed;

  /** @param {string} path */
  constructor(path) {
    this.#path = path;
    this.#text = readFileSync(path, 'utf8');
    this.#parsed = parseSync(path, this.#text);
  }

  get path() {
    return this.#path;
  }

  /** The declarations of the top level. */
  get all() {
    return this.#parsed.program.body.flatMap((statement) => {
      const outer = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
      const node = outer?.type === 'VariableDeclaration' ? outer.declarations[0] : outer;
      if (!node || !('id' in node) || node.id?.type !== 'Identifier') return [];
      return [
        {
          name: node.id.name,
          node,
          isExported: outer !== statement,
          doc: this.#doc(statement),
          code: this.#code(node),
        },
      ];
    });
  }

  /**
   * What the module exports, by name, also from other files.
   * @returns {Map<string, ReturnType<Declarations['find']>>}
   */
  get exports() {
    const found = new Map(
      this.all.filter((each) => each.isExported).map(({ name }) => [name, this.find(name)]),
    );
    for (const node of this.#parsed.program.body) {
      if (node.type === 'ExportDefaultDeclaration')
        found.set('default', { file: this, node, doc: this.#doc(node) });
      if (node.type === 'ExportAllDeclaration')
        for (const [name, each] of this.#open(node.source.value).exports) found.set(name, each);
      if (node.type !== 'ExportNamedDeclaration') continue;
      const from = node.source ? this.#open(node.source.value) : this;
      for (const { local, exported } of node.specifiers)
        found.set(this.#code(exported), from.find(this.#code(local)));
    }
    return found;
  }

  /**
   * A declaration of this file, or of the one from which it is imported.
   * @param {string} name
   * @returns {{ file: Declarations, node: Node, doc: string }}
   */
  find(name) {
    const own = this.all.find((each) => each.name === name);
    if (own) return { ...own, file: this };
    for (const node of this.#parsed.program.body) {
      if (node.type !== 'ImportDeclaration' && node.type !== 'ExportNamedDeclaration') continue;
      const given = node.specifiers.find(
        (each) => this.#code('exported' in each ? each.exported : each.local) === name,
      );
      if (given && node.source)
        return this.#open(node.source.value).find(
          this.#code('imported' in given ? given.imported : given.local),
        );
    }
    throw new Error(`${this.#path}: the reference can't describe ${name}`);
  }

  /** @param {string} specifier */
  #open(specifier) {
    return new Declarations(join(dirname(this.#path), specifier));
  }

  /**
   * The forms that a value of an object type can have, with inherited properties.
   * @param {string} name
   * @returns {Form[]}
   */
  forms(name) {
    const { file, node } = this.find(name);
    return file.formsOf(node);
  }

  /**
   * @param {Node} node
   * @returns {Form[]}
   */
  formsOf(node) {
    switch (node.type) {
      case 'TSInterfaceDeclaration':
        return intersection([
          [this.#properties(node.body.body)],
          ...node.extends.map((base) => this.#referenced(this.#code(base))),
        ]);
      case 'TSTypeAliasDeclaration':
      case 'TSParenthesizedType':
        return this.formsOf(node.typeAnnotation);
      case 'TSTypeLiteral':
        return [this.#properties(node.members)];
      case 'TSUnionType':
        return node.types.flatMap((each) => this.formsOf(each));
      case 'TSIntersectionType':
        return intersection(node.types.map((each) => this.formsOf(each)));
      default:
        return this.#referenced(this.#code(node));
    }
  }

  /** @param {string} code a name, also with type arguments, or in `Pick` or `Partial` */
  #referenced(code) {
    const [, utility, name = code, keys = ''] = /^(?:(Pick|Partial)<\s*)?(\w+)(.*)$/s.exec(code) ?? [];
    return this.forms(name).map((form) =>
      form
        .filter((property) => utility !== 'Pick' || keys.includes(`'${property.name}'`))
        .map((property) => (utility === 'Partial' ? { ...property, isOptional: true } : property)),
    );
  }

  /** @param {readonly Node[]} members */
  #properties(members) {
    return members.flatMap((member) => {
      if (member.type !== 'TSPropertySignature' && member.type !== 'TSMethodSignature') return [];
      const whole = member.type === 'TSMethodSignature' ? member : member.typeAnnotation?.typeAnnotation;
      if (!whole) return [];
      const types = (whole.type === 'TSUnionType' ? whole.types : [whole])
        .map((each) => this.#code(each).replace(/\s+/g, ' ').replaceAll('readonly ', ''))
        .filter((type) => type !== 'undefined');
      return types.length === 0
        ? []
        : [
            {
              name: this.#code(member.key),
              types,
              isOptional: member.optional,
              doc: this.#doc(member),
              node: whole,
              file: this,
            },
          ];
    });
  }

  /** @param {Node} node */
  #code({ start, end }) {
    return this.#text.slice(start, end);
  }

  /** @param {Node} node */
  #doc({ start }) {
    const comment = this.#parsed.comments.findLast(({ end, type }) => end <= start && type === 'Block');
    if (
      !comment?.value.startsWith('*') ||
      this.#text
        .slice(comment.end, start)
        .replace(/\/\/.*/g, '')
        .trim() !== ''
    )
      return '';
    return comment.value.replace(/^ *\* ?/gm, '').trim();
  }
}

/** @param {Form[][]} parts */
function intersection(parts) {
  return parts.reduce((all, part) => all.flatMap((form) => part.map((more) => [...form, ...more])));
}
