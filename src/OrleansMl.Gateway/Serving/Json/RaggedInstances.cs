using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Serving.Json;

/// <summary>The instances of a request that share their shapes. Each such group is run separately, because padding could change a prediction.</summary>
/// <param name="Rows">The instances' positions in the request.</param>
/// <param name="Body">A request with only these instances.</param>
internal sealed record RaggedInstances(int[] Rows, byte[] Body)
{
    private const string Predictions = "predictions";

    /// <summary>Groups a request's instances by shape. Returns null unless the model has a variable dimension and the shapes differ.</summary>
    /// <exception cref="RequestException">A list is too long.</exception>
    public static List<RaggedInstances>? Split(
        ReadOnlyMemory<byte> body,
        ModelSignature signature,
        int maxInstances
    )
    {
        if (!signature.Inputs.Any(input => input.Shape.Skip(1).Any(length => length < 0)))
            return null;

        ListLimits.Check(body.Span, BodyContent.Rows, maxInstances);
        using var document = Core.Datasets.JsonColumns.Parse(body);
        var root = document.RootElement;
        if (
            root.ValueKind is not JsonValueKind.Object
            || !root.TryGetProperty(InstanceReader.Instances, out var instances)
            || instances.ValueKind is not JsonValueKind.Array
            || instances.GetArrayLength() > maxInstances
        )
            return null;

        var groups = instances
            .EnumerateArray()
            .Index()
            .GroupBy(instance => ShapeOf(instance.Item), StringComparer.Ordinal)
            .ToList();
        var parameters = root.TryGetProperty("parameters", out var given)
            ? given.GetRawText()
            : "null";
        return groups.Count < 2
            ? null
            : groups.ConvertAll(group => new RaggedInstances(
                [.. group.Select(instance => instance.Index)],
                Encoding.UTF8.GetBytes(
                    $$"""{"parameters":{{parameters}},"instances":[{{string.Join(',', group.Select(instance => instance.Item.GetRawText()))}}]}"""
                )
            ));
    }

    /// <summary>Joins the groups' responses, with the predictions in the order of the request.</summary>
    public static JsonNode Merge(
        IReadOnlyList<RaggedInstances> groups,
        IReadOnlyList<JsonNode> responses
    )
    {
        var predictions = new JsonNode?[groups.Sum(group => group.Rows.Length)];
        foreach (var (group, response) in groups.Zip(responses))
        {
            var part = response[Predictions]!.AsArray();
            if (part.Count != group.Rows.Length)
                throw new InvalidInputException(
                    $"The instances differ in shape, but the model returned {part.Count} predictions for {group.Rows.Length} of them. Send each shape in its own request."
                );

            foreach (var (row, prediction) in group.Rows.Zip(part))
                predictions[row] = prediction;
            part.Clear();
        }

        responses[0][Predictions] = new JsonArray(predictions);
        return responses[0];
    }

    /// <summary>Parses the group. An error names its instance by the position in the whole request.</summary>
    public ParsedInstances Read(ModelSignature signature) =>
        InstanceReader.Read(
            Body,
            signature,
            Rows.Length,
            new TensorMemory(),
            InstanceNames.Default with
            {
                Positions = Rows,
            }
        );

    private static string ShapeOf(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Array =>
                $"[{value.GetArrayLength()}{ShapeOf(value.EnumerateArray().FirstOrDefault())}]",
            JsonValueKind.Object => string.Concat(
                value
                    .EnumerateObject()
                    .Where(input => input.Value.ValueKind is JsonValueKind.Array)
                    .Select(input => input.Name + ShapeOf(input.Value))
                    .Order(StringComparer.Ordinal)
            ),
            _ => "",
        };
}
