using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Cli.Serving;

/// <summary>Describes the model output being evaluated.</summary>
/// <param name="Output">The output with the predicted value itself.</param>
/// <param name="Type">Category, Binary or Number.</param>
/// <param name="Scores">The name of the probabilities output, or null if there is none.</param>
/// <param name="Labels">The class labels by index, if known.</param>
/// <param name="IsOnly">Whether the model predicts nothing else.</param>
internal sealed record ScoredOutput(
    TensorSignature Output,
    FeatureType Type,
    string? Scores,
    IReadOnlyList<string> Labels,
    bool IsOnly
)
{
    /// <summary>The target column in the training data.</summary>
    public string Column => Output.Column ?? Output.Name;

    /// <summary>The numbers that a regression predicts per row.</summary>
    public int Width =>
        Type is FeatureType.Number
            ? (int)
                Output
                    .Shape.Skip(1)
                    .Aggregate(1L, (product, length) => product * Math.Max(1, length))
            : 1;

    /// <summary>The positive class that the version records; null if it records none.</summary>
    public string? PositiveClass { get; init; }

    /// <summary>Whether the label comes from the prediction, because an imported classifier's classes may have been renamed.</summary>
    private bool UsesServedLabel { get; init; }

    /// <summary>Finds an output by its column or its name; the first one if none matches.</summary>
    public static ScoredOutput Of(ModelSignature signature, string? target)
    {
        if (signature.Outputs.Count == 0)
            throw new InvalidInputException("the model has no output to score.");
        if (signature.Outputs.FirstOrDefault(o => o.Name == signature.LabelOutput) is { } label)
            return new ScoredOutput(
                label,
                FeatureType.Category,
                signature.ProbabilitiesOutput,
                signature.ClassLabels,
                IsOnly: true
            )
            {
                UsesServedLabel = true,
            };

        var output = signature.Outputs.FirstOrDefault(o =>
            target is not null && (o.Column ?? o.Name) == target
        )
            // Quantiles share a column, and only their names tell them apart.
            ?? signature.Outputs.FirstOrDefault(o => o.Name == target && o.Column is not null)
            ?? signature.Outputs[0];
        var outputs = ModelOutputs.Describe(signature);
        var found = outputs.FirstOrDefault(o => o.Name == output.Name);
        var isOnly = outputs.Count(o => o.Kind is not OutputKind.Auxiliary) == 1;
        if (found is { IsLabeled: true, Probabilities: { } scores })
        {
            var isBinary = found.Kind is OutputKind.Binary;
            return new ScoredOutput(
                output,
                isBinary ? FeatureType.Binary : FeatureType.Category,
                scores.Name,
                !isBinary && scores.Shape is [_, var classes] && classes == found.Classes.Count
                    ? found.Classes
                    : [],
                isOnly
            );
        }

        var labels =
            found?.Kind is OutputKind.Binary ? signature.ClassLabels : found?.Classes ?? [];
        var isNumber =
            labels.Count == 0 && output.Datatype.StartsWith("FP", StringComparison.Ordinal);
        if (isNumber && output is { Dimensions: not null, Shape: [_, > 1 and var width] })
            throw new InvalidInputException(
                $"the model's output '{output.Name}' has {width} values per row and cannot be compared with a single ground-truth column. If the output holds class scores, import the model with --labels."
            );

        return new ScoredOutput(
            output,
            isNumber ? FeatureType.Number : FeatureType.Category,
            Scores: null,
            labels,
            isOnly
        );
    }

    /// <summary>Pairs a prediction with its ground truth.</summary>
    public ScoredExample Score(JsonElement groundTruth, Prediction prediction)
    {
        ArgumentNullException.ThrowIfNull(prediction);
        return new ScoredExample(
            groundTruth,
            LabelOf(prediction),
            Width > 1 ? [.. Numbers(prediction.Outputs[Output.Name])]
                : Scores is null ? []
                : [.. Numbers(prediction.Outputs[Scores])],
            Type is FeatureType.Number ? Number(First(prediction.Outputs[Output.Name])) : null
        );
    }

    /// <summary>Reads the label that the model served, which follows its decision threshold.</summary>
    private string? LabelOf(Prediction prediction)
    {
        if (Scores is null || UsesServedLabel)
            return prediction.Label;

        var label = Text(First(prediction.Outputs[Output.Name]));
        if (Type is FeatureType.Category)
            return label;
        return label is "true" or "1" ? "true" : "false";
    }

    // In the output's own precision, in which the true values are read too.
    private double Number(JsonElement value) =>
        Output.Datatype == "FP64" ? value.GetDouble() : value.GetSingle();

    private static JsonElement First(JsonElement value) =>
        value.ValueKind == JsonValueKind.Array && value.GetArrayLength() > 0
            ? First(value[0])
            : value;

    private static IEnumerable<float> Numbers(JsonElement value) =>
        value.ValueKind == JsonValueKind.Array
            ? value.EnumerateArray().SelectMany(Numbers)
            : [value.GetSingle()];

    private static string Text(JsonElement value) =>
        value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();
}
