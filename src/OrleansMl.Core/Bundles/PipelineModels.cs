using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Serving.Pipelines;
using YamlDotNet.RepresentationModel;

namespace OrleansMl.Core.Bundles;

/// <summary>Reads and replaces the models that a pipeline's definition names.</summary>
public static class PipelineModels
{
    /// <summary>Parses a definition.</summary>
    /// <exception cref="InvalidInputException">The definition is invalid.</exception>
    public static PipelineDocument Parse(string text) =>
        PipelineDocument.TryParse(text, out var document, out var errors)
            ? document
            : throw DocumentError.ToException("pipeline", errors);

    /// <summary>Replaces every step's model with an exact version, and keeps the comments and layout.</summary>
    /// <exception cref="InvalidInputException">The definition is invalid, or a model's name is not written out in it.</exception>
    public static string Replace(string text, Func<ModelStepReference, ModelVersionId> versionOf)
    {
        var expected = Parse(text).Models.Select(model => $"{versionOf(model)}").ToHashSet();
        var yaml = new YamlStream();
        yaml.Load(new StringReader(text));

        var names = Items(yaml.Documents[0].RootNode, "steps")
            .SelectMany(step => Items(step, "stages").Append(step))
            .Select(call => Child(call, "model"))
            .OfType<YamlScalarNode>();

        // A YAML alias resolves to its anchor's node, which must be replaced only once.
        foreach (
            var name in names
                .DistinctBy(node => node.End.Index)
                .OrderByDescending(node => node.End.Index)
        )
        {
            var start = text.AsSpan(0, (int)name.End.Index).LastIndexOf(name.Value);
            if (start >= name.Start.Index && ModelStepReference.Parse(name.Value!) is { } model)
                text = $"{text[..start]}{versionOf(model)}{text[(start + name.Value!.Length)..]}";
        }

        return expected.SetEquals(Parse(text).Models.Select(model => $"{model}"))
            ? text
            : throw new InvalidInputException(
                "The pipeline's models cannot be renamed. Write each step's model out, without escape sequences, and save the pipeline again."
            );
    }

    private static IList<YamlNode> Items(YamlNode node, string key) =>
        (Child(node, key) as YamlSequenceNode)?.Children ?? [];

    private static YamlNode? Child(YamlNode node, string key) =>
        node is YamlMappingNode mapping && mapping.Children.TryGetValue(key, out var child)
            ? child
            : null;
}
