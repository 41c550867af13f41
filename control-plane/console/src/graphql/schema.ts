// SPDX-License-Identifier: Apache-2.0
import { queryOptions } from "@tanstack/react-query";
import { api } from "../api/http";
import { graphqlPath } from "./client";

export type Operation = "query" | "mutation" | "subscription";

interface TypeRef {
  kind: string;
  name: string | null;
  ofType?: TypeRef | null;
}

interface IntrospectedField {
  name: string;
  description: string | null;
  args: { name: string; type: TypeRef; defaultValue: string | null }[];
  type: TypeRef;
}

type ObjectTypes = ReadonlyMap<string | null, IntrospectedField[] | null>;

type Schema = Record<`${Operation}Type`, { name: string }> & {
  types: { name: string; fields: IntrospectedField[] | null }[];
};

/** A field of a root type. */
export interface Field {
  operation: Operation;
  name: string;
  /** The arguments and the result type, as in a schema. */
  signature: string;
  description: string;
  /** An operation that uses the field, with a placeholder for each required argument. */
  template: string;
}

const INTROSPECTION = `{ __schema {
  queryType { name } mutationType { name } subscriptionType { name }
  types { name fields { name description args { name defaultValue type { ...Ref } } type { ...Ref } } }
} }
fragment Ref on __Type { kind name ofType { kind name ofType { kind name ofType { kind name } } } }`;

function textOf({ kind, name, ofType }: TypeRef): string {
  return !ofType ? (name ?? "") : kind === "LIST" ? `[${textOf(ofType)}]` : `${textOf(ofType)}!`;
}

function placeholderOf(argument: string, { kind, name, ofType }: TypeRef): string {
  if (ofType) {
    return kind === "LIST" ? `[${placeholderOf(argument, ofType)}]` : placeholderOf(argument, ofType);
  }
  return name === "String" ? `"${argument}"` : name === "Boolean" ? "false" : "0";
}

function selectionOf(type: TypeRef, types: ObjectTypes): string {
  if (type.ofType) {
    return selectionOf(type.ofType, types);
  }
  const fields = types.get(type.name);
  return fields ? ` { ${fields.map((field) => field.name + selectionOf(field.type, types)).join(" ")} }` : "";
}

function listOf(items: string[]): string {
  return items.length === 0 ? "" : `(${items.join(", ")})`;
}

function fieldsOf(schema: Schema): Field[] {
  const types: ObjectTypes = new Map(schema.types.map(({ name, fields }) => [name, fields]));
  return (["query", "mutation", "subscription"] as const).flatMap((operation) =>
    (types.get(schema[`${operation}Type`].name) ?? []).map(({ name, description, args, type }) => {
      const required = args
        .filter((each) => each.type.kind === "NON_NULL" && each.defaultValue === null)
        .map((each) => `${each.name}: ${placeholderOf(each.name, each.type)}`);
      return {
        operation,
        name,
        signature: `${listOf(args.map((each) => `${each.name}: ${textOf(each.type)}`))}: ${textOf(type)}`,
        description: description ?? "",
        template: `${operation} {\n  ${name}${listOf(required)}${selectionOf(type, types)}\n}`,
      };
    }),
  );
}

export function fieldsQuery(databaseId: string) {
  return queryOptions({
    queryKey: ["graphql-fields", databaseId],
    queryFn: async ({ signal }) => {
      const { data } = await api<{ data: { __schema: Schema } }>(graphqlPath(databaseId), {
        method: "POST",
        body: { query: INTROSPECTION },
        headers: { "Content-Type": "application/json" },
        signal,
      });
      return fieldsOf(data.__schema);
    },
    staleTime: Infinity,
  });
}
