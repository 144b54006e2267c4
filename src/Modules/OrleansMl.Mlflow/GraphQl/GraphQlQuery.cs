using System.Text.Json.Nodes;
using GraphQLParser;
using GraphQLParser.AST;
using GraphQLParser.Exceptions;
using OrleansMl.Contracts;

namespace OrleansMl.Mlflow.GraphQl;

/// <summary>Limits a query to the part of GraphQL that MLflow uses: one operation with variables, aliases and arguments, but no fragments.</summary>
internal sealed class GraphQlQuery(JsonObject variables)
{
    private const int MaxLength = 100_000;
    private const int MaxDepth = 10;
    private const int MaxSelections = 1_000;
    private const int MaxRootFields = 10;
    private const int MaxAliases = 10;
    private const int MaxErrorLength = 120;

    private int _selections;

    /// <summary>Returns the operation's root fields.</summary>
    /// <exception cref="InvalidInputException">The query is malformed or exceeds a limit.</exception>
    public static IReadOnlyList<GraphQlField> Read(string query, JsonObject variables)
    {
        var definitions = Parse(query).Definitions;
        if (definitions.Exists(definition => definition is GraphQLFragmentDefinition))
            throw NoFragments();
        if (
            definitions
            is not [
                GraphQLOperationDefinition { Operation: not OperationType.Subscription } operation,
            ]
        )
            throw new InvalidInputException("query: expected exactly one query or mutation.");

        // MLflow's pages label their queries with this directive, which has no effect.
        RejectDirectives(operation.Directives, except: "component");

        // The declared types are not needed: each field checks its own input.
        var reader = new GraphQlQuery(variables);
        foreach (var declared in operation.Variables?.Items ?? [])
        {
            RejectDirectives(declared.Directives);
            if (declared.DefaultValue is { } value)
                variables.TryAdd(
                    declared.Variable.Name.StringValue,
                    reader.ReadValue(value, depth: 1)
                );
        }

        var fields = reader.ReadSelections(operation.SelectionSet, depth: 1);
        return fields.Count <= MaxRootFields
            ? fields
            : throw new InvalidInputException(
                $"GraphQL queries should have at most {MaxRootFields} root fields, got {fields.Count}."
            );
    }

    private static GraphQLDocument Parse(string query)
    {
        if (query.Length > MaxLength)
            throw new InvalidInputException(
                $"query: expected at most {MaxLength} characters, got {query.Length}."
            );

        try
        {
            return Parser.Parse(query, new() { Ignore = IgnoreOptions.All });
        }
        catch (GraphQLMaxDepthExceededException)
        {
            throw TooDeep();
        }
        catch (GraphQLParserException error)
        {
            throw new InvalidInputException(
                $"query, line {error.Location.Line}, column {error.Location.Column}: {string.Concat(error.Description.Take(MaxErrorLength))}",
                error
            );
        }
    }

    private List<GraphQlField> ReadSelections(GraphQLSelectionSet set, int depth)
    {
        if (depth > MaxDepth)
            throw TooDeep();

        var fields = set.Selections.ConvertAll(node =>
            ReadField(node as GraphQLField ?? throw NoFragments(), depth)
        );
        var aliases = fields.Count(field => field.Alias is not null);
        return aliases <= MaxAliases || depth == 1
            ? fields
            : throw new InvalidInputException(
                $"GraphQL queries should have at most {MaxAliases} aliases, got {aliases}."
            );
    }

    private GraphQlField ReadField(GraphQLField field, int depth)
    {
        if (++_selections > MaxSelections)
            throw new InvalidInputException(
                $"Query exceeds maximum total selections of {MaxSelections}."
            );

        RejectDirectives(field.Directives);
        var arguments = new JsonObject();
        foreach (var argument in field.Arguments?.Items ?? [])
            arguments[argument.Name.StringValue] = ReadValue(argument.Value, depth: 1);

        var selections = field.SelectionSet is { } set ? ReadSelections(set, depth + 1) : [];
        return new(field.Name.StringValue, field.Alias?.Name.StringValue, arguments, selections);
    }

    private JsonNode? ReadValue(GraphQLValue value, int depth) =>
        value switch
        {
            _ when depth > MaxDepth => throw TooDeep(),
            GraphQLVariable variable => variables[variable.Name.StringValue]?.DeepClone(),
            GraphQLObjectValue members => ReadObject(members, depth + 1),
            GraphQLListValue list => new JsonArray([
                .. (list.Values ?? []).Select(item => ReadValue(item, depth + 1)),
            ]),
            GraphQLEnumValue word => word.Name.StringValue,
            GraphQLStringValue text => text.Value.ToString(),

            // Numbers, booleans and null are written as in JSON.
            _ => JsonNode.Parse(((IHasValueNode)value).Value.ToString()),
        };

    private JsonObject ReadObject(GraphQLObjectValue value, int depth)
    {
        var members = new JsonObject();
        foreach (var member in value.Fields ?? [])
            members[member.Name.StringValue] = ReadValue(member.Value, depth);
        return members;
    }

    private static void RejectDirectives(GraphQLDirectives? directives, string? except = null)
    {
        if (directives?.Items.Find(each => each.Name.StringValue != except) is { } directive)
            throw new InvalidInputException(
                $"query: the directive '@{directive.Name.StringValue}' is not supported."
            );
    }

    private static InvalidInputException NoFragments() =>
        new("query: fragments are not supported; list their fields.");

    private static InvalidInputException TooDeep() =>
        new($"Query exceeds maximum depth of {MaxDepth}.");
}
