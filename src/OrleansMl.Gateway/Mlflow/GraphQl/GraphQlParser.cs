using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;

namespace OrleansMl.Gateway.Mlflow.GraphQl;

/// <summary>Parses the part of GraphQL that MLflow uses: one operation with variables, aliases and arguments, but no fragments.</summary>
internal sealed partial class GraphQlParser
{
    private const int MaxLength = 100_000;
    private const int MaxDepth = 10;
    private const int MaxSelections = 1_000;
    private const int MaxRootFields = 10;
    private const int MaxAliases = 10;

    private readonly Queue<string> _tokens;
    private readonly JsonObject _variables;
    private int _selections;

    private GraphQlParser(string query, JsonObject variables)
    {
        _variables = variables;
        _tokens = new(
            Token().Matches(query).Select(match => match.Value).Where(token => token[0] != '#')
        );
    }

    private string Next => _tokens.TryPeek(out var token) ? token : "";

    /// <summary>Returns the operation's root fields.</summary>
    /// <exception cref="InvalidInputException">The query is malformed or exceeds a limit.</exception>
    public static IReadOnlyList<GraphQlField> Parse(string query, JsonObject variables)
    {
        if (query.Length > MaxLength)
            throw new InvalidInputException(
                $"query: expected at most {MaxLength} characters, got {query.Length}."
            );

        var fields = new GraphQlParser(query, variables).ReadOperation();
        return fields.Count <= MaxRootFields
            ? fields
            : throw new InvalidInputException(
                $"GraphQL queries should have at most {MaxRootFields} root fields, got {fields.Count}."
            );
    }

    private List<GraphQlField> ReadOperation()
    {
        if (Skip("query") || Skip("mutation"))
        {
            if (Next is not ("(" or "{" or "@"))
                ReadName();
            if (Skip("("))
                ReadVariables();

            // MLflow's pages label their queries with this directive, which has no effect.
            if (Skip("@"))
            {
                Expect("component");
                ReadArguments();
            }
        }

        var fields = ReadSelections(depth: 1);
        return _tokens.Count == 0 ? fields : throw Unexpected("the end of the only operation");
    }

    private void ReadVariables()
    {
        while (!Skip(")"))
        {
            Expect("$");
            var name = ReadName();
            Expect(":");

            // The declared type is not needed: each field checks its own input.
            while (Next is "[")
                _tokens.Dequeue();
            ReadName();
            while (Next is "]" or "!")
                _tokens.Dequeue();

            if (Skip("="))
                _variables.TryAdd(name, ReadValue(depth: 1));
        }
    }

    private List<GraphQlField> ReadSelections(int depth)
    {
        RequireDepth(depth);
        Expect("{");

        var fields = new List<GraphQlField>();
        do fields.Add(ReadField(depth));
        while (!Skip("}"));

        var aliases = fields.Count(field => field.Alias is not null);
        return aliases <= MaxAliases || depth == 1
            ? fields
            : throw new InvalidInputException(
                $"GraphQL queries should have at most {MaxAliases} aliases, got {aliases}."
            );
    }

    private GraphQlField ReadField(int depth)
    {
        if (++_selections > MaxSelections)
            throw new InvalidInputException(
                $"Query exceeds maximum total selections of {MaxSelections}."
            );

        var name = ReadName();
        string? alias = null;
        if (Skip(":"))
            (alias, name) = (name, ReadName());

        var arguments = ReadArguments();
        return new GraphQlField(
            name,
            alias,
            arguments,
            Next is "{" ? ReadSelections(depth + 1) : []
        );
    }

    private JsonObject ReadArguments() => Skip("(") ? ReadMembers(")", depth: 1) : [];

    private JsonObject ReadMembers(string end, int depth)
    {
        var members = new JsonObject();
        while (!Skip(end))
        {
            var name = ReadName();
            Expect(":");
            members[name] = ReadValue(depth);
        }

        return members;
    }

    private JsonNode? ReadValue(int depth)
    {
        RequireDepth(depth);
        if (Skip("$"))
            return _variables[ReadName()]?.DeepClone();
        if (Skip("{"))
            return ReadMembers("}", depth + 1);

        if (Skip("["))
        {
            var items = new JsonArray();
            while (!Skip("]"))
                items.Add(ReadValue(depth + 1));
            return items;
        }

        // Any other word is an enum value.
        if (IsName(Next) && Next is not ("true" or "false" or "null"))
            return ReadName();

        try
        {
            var literal = JsonNode.Parse(Next);
            _tokens.Dequeue();
            return literal;
        }
        catch (JsonException)
        {
            throw Unexpected("a value");
        }
    }

    private string ReadName() => IsName(Next) ? _tokens.Dequeue() : throw Unexpected("a name");

    private bool Skip(string token) => Next == token && _tokens.TryDequeue(out _);

    private void Expect(string token)
    {
        if (!Skip(token))
            throw Unexpected($"'{token}'");
    }

    private InvalidInputException Unexpected(string expected) =>
        new(
            Next switch
            {
                "" => $"query: expected {expected}, got the end of the query.",
                "." or "fragment" => "query: fragments are not supported; list their fields.",
                _ => $"query: expected {expected}, got '{Next[..Math.Min(Next.Length, 40)]}'.",
            }
        );

    private static void RequireDepth(int depth)
    {
        if (depth > MaxDepth)
            throw new InvalidInputException($"Query exceeds maximum depth of {MaxDepth}.");
    }

    private static bool IsName(string token) =>
        token.Length > 0 && (char.IsAsciiLetter(token[0]) || token[0] == '_');

    // A comment, a string, a name, a number or a single character. Commas count as white space.
    [GeneratedRegex(
        """#[^\r\n]*|"(?:[^"\\\r\n]|\\.)*"?|[A-Za-z_][A-Za-z0-9_]*|-?[0-9][0-9.eE+-]*|[^\s,]"""
    )]
    private static partial Regex Token();
}
