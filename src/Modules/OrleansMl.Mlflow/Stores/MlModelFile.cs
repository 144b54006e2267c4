using System.Text.Json;
using OrleansMl.Contracts;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlScalar = YamlDotNet.Core.Events.Scalar;

namespace OrleansMl.Mlflow.Stores;

/// <summary>The parts of MLflow's <c>MLmodel</c> file that decide whether and how a model is served.</summary>
/// <param name="Flavor">The main flavor, such as <c>sklearn</c>; <c>onnx</c> whenever the model has that flavor.</param>
/// <param name="OnnxPath">The path of the ONNX file; null without the ONNX flavor.</param>
/// <param name="Columns">The input columns of the signature, in order; empty if it names none.</param>
public sealed record MlModelFile(string Flavor, string? OnnxPath, IReadOnlyList<string> Columns)
{
    public const string Name = "MLmodel";

    /// <summary>The maximum size of the file.</summary>
    public const int MaxBytes = 4 << 20;

    private const string Generic = "python_function";
    private const int MaxFlavorLength = 40;

    /// <summary>Parses the file.</summary>
    /// <exception cref="InvalidInputException">It is not a YAML mapping, or its signature is not JSON.</exception>
    public static MlModelFile Parse(TextReader text)
    {
        try
        {
            List<(string[] Path, string? Value)> entries = [];
            var parser = new Parser(text);
            parser.Consume<StreamStart>();
            parser.Consume<DocumentStart>();
            ReadMapping(parser, [], entries);

            var onnx = entries.Find(entry => entry.Path is ["flavors", "onnx", "data"]).Value;
            var flavor = entries
                .Where(entry => entry.Path is ["flavors", _])
                .Select(entry => entry.Path[1])
                .OrderBy(name => name == Generic)
                .FirstOrDefault("unknown");
            return new(
                onnx is null ? flavor[..Math.Min(flavor.Length, MaxFlavorLength)] : "onnx",
                onnx,
                ReadColumns(entries.Find(entry => entry.Path is ["signature", "inputs"]).Value)
            );
        }
        catch (Exception error)
            when (error is YamlException or JsonException or InvalidOperationException)
        {
            throw new InvalidInputException(
                $"The model's {Name} file cannot be read: {error.Message} Log the model again.",
                error
            );
        }
    }

    // Reads three levels and skips the rest, so neither deep nesting nor aliases can exhaust the stack or the memory.
    private static void ReadMapping(
        Parser parser,
        string[] parent,
        List<(string[] Path, string? Value)> entries
    )
    {
        parser.Consume<MappingStart>();
        while (!parser.TryConsume<MappingEnd>(out _))
        {
            string[] path = [.. parent, parser.Consume<YamlScalar>().Value];
            entries.Add((path, parser.Accept<YamlScalar>(out var scalar) ? scalar.Value : null));
            if (
                path is ["flavors"] or ["flavors", "onnx"] or ["signature"]
                && parser.Accept<MappingStart>(out _)
            )
                ReadMapping(parser, path, entries);
            else
                parser.SkipThisAndNestedEvents();
        }
    }

    private static string[] ReadColumns(string? json)
    {
        if (json is null or "" or "null")
            return [];

        var names = JsonElement.Parse(json).EnumerateArray().Select(NameOf).ToList();
        return names.Contains(null) ? [] : [.. names.OfType<string>()];

        // A tensor's name is an input's name, and a DataFrame without column names has numbers instead.
        static string? NameOf(JsonElement input) =>
            !input.TryGetProperty("tensor-spec", out _)
            && input.TryGetProperty("name", out var name)
            && name.ValueKind == JsonValueKind.String
                ? name.GetString()
                : null;
    }
}
