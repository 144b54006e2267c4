using System.Globalization;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace OrleansMl.Core.Operations;

/// <summary>Converts YAML to equivalent JSON using the core schema, so that JSON inputs can also be written as YAML.</summary>
public static class YamlJson
{
    private const int MaxDepth = 32;

    // Aliases count once per use, since a few lines can expand to billions of nodes.
    private const int MaxNodes = 10_000;

    /// <exception cref="InvalidInputException">The input is not a single YAML document of mappings, sequences and scalars. The message gives the position.</exception>
    public static string Convert(string yaml)
    {
        ArgumentNullException.ThrowIfNull(yaml);
        var stream = new YamlStream();
        try
        {
            RequireFewNodes(yaml);
            stream.Load(new StringReader(yaml));
        }
        catch (YamlException e)
        {
            throw new InvalidInputException(
                $"Invalid YAML at line {e.Start.Line}, column {e.Start.Column}: {e.Message}",
                e
            );
        }
        var nodes = 0;
        return stream.Documents is [var document]
            ? Node(document.RootNode, 0, ref nodes)?.ToJsonString() ?? "null"
            : throw new InvalidInputException(
                $"Expected one YAML document, got {stream.Documents.Count}."
            );
    }

    // YamlStream would load a list of any length.
    private static void RequireFewNodes(string yaml)
    {
        var parser = new Parser(new StringReader(yaml));
        var events = 0;
        while (parser.MoveNext())
        {
            // An entry of a mapping takes up to three events: its key, and the start and end of its value.
            if (++events > 4 * MaxNodes)
                throw new YamlException(
                    parser.Current!.Start,
                    parser.Current.End,
                    $"expected at most {MaxNodes} values."
                );
        }
    }

    private static JsonNode? Node(YamlNode node, int depth, ref int nodes)
    {
        if (++nodes > MaxNodes)
            throw CreateError(node, $"expected at most {MaxNodes} values");
        if (depth > MaxDepth)
            throw CreateError(node, $"expected at most {MaxDepth} levels of nesting");
        switch (node)
        {
            case YamlScalarNode scalar:
                return Scalar(scalar);
            case YamlSequenceNode sequence:
                var array = new JsonArray();
                foreach (var child in sequence)
                    array.Add(Node(child, depth + 1, ref nodes));
                return array;
            case YamlMappingNode mapping:
                var result = new JsonObject();
                foreach (var (key, value) in mapping)
                {
                    if (key is not YamlScalarNode { Value: { } name })
                        throw CreateError(key, "expected a plain key");
                    result.Add(name, Node(value, depth + 1, ref nodes));
                }
                return result;
            default:
                throw CreateError(node, "expected a mapping, a sequence or a value");
        }
    }

    private static JsonValue? Scalar(YamlScalarNode scalar)
    {
        var text = scalar.Value ?? "";
        if (scalar.Style is not ScalarStyle.Plain)
            return JsonValue.Create(text);
        return text switch
        {
            "" or "~" or "null" or "Null" or "NULL" => null,
            "true" or "True" or "TRUE" => JsonValue.Create(true),
            "false" or "False" or "FALSE" => JsonValue.Create(false),
            _ when long.TryParse(
                    text,
                    NumberStyles.AllowLeadingSign,
                    CultureInfo.InvariantCulture,
                    out var whole
                ) => JsonValue.Create(whole),
            _ when IsNumber(text, out var number) => JsonValue.Create(number),
            _ => JsonValue.Create(text),
        };
    }

    // Require a numeric first character: "nan" and "infinity" are strings here.
    private static bool IsNumber(string text, out double number)
    {
        number = 0;
        return text[0] is '-' or '+' or '.' or (>= '0' and <= '9')
            && double.TryParse(
                text,
                NumberStyles.AllowLeadingSign
                    | NumberStyles.AllowDecimalPoint
                    | NumberStyles.AllowExponent,
                CultureInfo.InvariantCulture,
                out number
            )
            && double.IsFinite(number);
    }

    private static InvalidInputException CreateError(YamlNode node, string what) =>
        new($"Invalid YAML at line {node.Start.Line}, column {node.Start.Column}: {what}.");
}
