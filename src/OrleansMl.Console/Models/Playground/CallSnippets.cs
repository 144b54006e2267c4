using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Console.Models.Playground;

/// <summary>One prediction request as curl, Python and C#.</summary>
/// <param name="gateway">The gateway's address, without a trailing slash.</param>
/// <param name="version">The version to call.</param>
/// <param name="row">The values by column.</param>
/// <param name="needsKey">Whether the cluster requires an API key.</param>
public sealed class CallSnippets(
    string gateway,
    ModelVersionId version,
    JsonObject row,
    bool needsKey
)
{
    /// <summary>The file from which the snippets read a large request.</summary>
    public const string FileName = "request.json";

    private const int MaxInlineLength = 4_000;
    private const string Indent = "    ";

    // The page escapes the text for HTML.
    private static readonly JsonSerializerOptions Readable = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>The request's body.</summary>
    public string Body { get; } = $$"""{"instances":[{{row.ToJsonString(Readable)}}]}""";

    /// <summary>The names of the uploaded files, by column.</summary>
    public IReadOnlyDictionary<string, string> FileNames { get; init; } =
        new Dictionary<string, string>();

    /// <summary>Whether the body is too large to print.</summary>
    public bool UsesFile => Photo is null && Body.Length > MaxInlineLength;

    /// <summary>The name of the file that is the row's only value, if there is one.</summary>
    private string? Photo => row.Count == 1 ? FileNames.Values.FirstOrDefault() : null;

    /// <summary>A command for a POSIX shell.</summary>
    public string Curl =>
        string.Join(
            " \\\n  ",
            new[]
            {
                $"curl {Shell($"{gateway}/api/v1/models/{version.Name}/versions/{version.Version}/predict")}",
                needsKey ? "-H \"X-Api-Key: $OML_API_KEY\"" : null,
                Photo is null
                    ? "-H 'Content-Type: application/json'"
                    : "-H 'Content-Type: image/*'",
                Photo is not null ? $"--data-binary {Shell($"@{Photo}")}"
                : UsesFile ? $"-d @{FileName}"
                : $"-d {Shell(Body)}",
            }.OfType<string>()
        );

    /// <summary>A script for the Python client.</summary>
    public string Python
    {
        get
        {
            var values = row.Select(cell =>
                $"{Indent}{Quote(cell.Key)}: {(Photo is null ? PythonValue(cell.Value) : $"Path({Quote(Photo)})")},\n"
            );
            var rows = UsesFile
                ? $"with open(\"{FileName}\", encoding=\"utf-8\") as file:\n{Indent}row = json.load(file)[\"instances\"][0]"
                : $"row = {{\n{string.Concat(values)}}}";
            return $"""
                {(
                    UsesFile ? "import json\n\n"
                    : Photo is null ? ""
                    : "from pathlib import Path\n\n"
                )}import orleansml as oml

                client = oml.Client({Quote(gateway)}){(needsKey ? "  # reads OML_API_KEY" : "")}
                {rows}
                print(client.predict("{version}", [row]))
                """;
        }
    }

    /// <summary>A program for the .NET client.</summary>
    public string CSharp
    {
        get
        {
            var values = row.Select(cell =>
                $"{Indent}[{Quote(cell.Key)}] = {(Photo is null ? CSharpValue(cell.Value) : $"File.ReadAllBytes({Quote(Photo)})")},\n"
            );
            var rows = UsesFile
                ? $"var row = JsonNode.Parse(File.ReadAllText(\"{FileName}\"))![\"instances\"]![0]\n{Indent}.Deserialize<Dictionary<string, object?>>()!;"
                : $"var row = new Dictionary<string, object?>\n{{\n{string.Concat(values)}}};";
            var key = needsKey
                ? $"\n{Indent}ApiKey = Environment.GetEnvironmentVariable(\"OML_API_KEY\"),"
                : "";
            return $$"""
                using System.Text.Json;{{(UsesFile ? "\nusing System.Text.Json.Nodes;" : "")}}
                using OrleansMl.Client;

                using var client = new OrleansMlClient(new OrleansMlClientOptions
                {
                    Endpoints = [new Uri({{Quote($"{gateway}/")}})],{{key}}
                });
                {{rows}}
                var prediction = await client.Model("{{version.Name}}", "{{version.Version}}").PredictAsync(row);
                Console.WriteLine(JsonSerializer.Serialize(prediction));
                """;
        }
    }

    private static string Shell(string text) =>
        $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    private static string PythonValue(JsonNode? node) =>
        node?.GetValueKind() switch
        {
            null => "None",
            JsonValueKind.True => "True",
            JsonValueKind.False => "False",
            JsonValueKind.String => Quote(node.GetValue<string>()),
            JsonValueKind.Array => $"[{string.Join(", ", node.AsArray().Select(PythonValue))}]",
            _ => node.ToJsonString(),
        };

    private static string CSharpValue(JsonNode? node) =>
        node?.GetValueKind() switch
        {
            null => "null",
            JsonValueKind.String => Quote(node.GetValue<string>()),
            JsonValueKind.Array =>
                $"new object?[] {{ {string.Join(", ", node.AsArray().Select(CSharpValue))} }}",
            _ => node.ToJsonString(),
        };

    /// <summary>Returns a string literal that Python and C# read alike. Invisible characters are escaped, so they survive copying.</summary>
    private static string Quote(string text)
    {
        var literal = new StringBuilder("\"");
        foreach (var rune in text.EnumerateRunes())
        {
            var isInvisible =
                Rune.GetUnicodeCategory(rune) is UnicodeCategory.Control or UnicodeCategory.Format
                || (Rune.IsWhiteSpace(rune) && rune.Value != ' ');
            literal.Append(
                rune.Value switch
                {
                    '"' => "\\\"",
                    '\\' => "\\\\",
                    '\n' => "\\n",
                    '\t' => "\\t",
                    _ when !isInvisible => rune.ToString(),
                    _ when rune.IsBmp => $"\\u{rune.Value:x4}",
                    _ => $"\\U{rune.Value:x8}",
                }
            );
        }
        return literal.Append('"').ToString();
    }
}
