using System.Text.Json;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Models.Outputs;

namespace OrleansMl.Console.Models.Playground;

/// <summary>The SHAP values of one prediction.</summary>
/// <param name="Subject">The explained value, such as "the probability of yes".</param>
/// <param name="Base">That value for the baseline row.</param>
/// <param name="Value">That value for the row.</param>
/// <param name="Contributions">The contribution of each input, element or image patch, largest first.</param>
public sealed record Explanation(
    string Subject,
    double Base,
    double Value,
    IReadOnlyList<(string Name, double Value)> Contributions
)
{
    private const string Prefix = "explanation_";

    /// <summary>Returns the output to explain: the probabilities, or else the first number. Null if there is none.</summary>
    internal static TensorSignature? FindOutput(ModelSignature signature) =>
        ModelOutputs.FindProbabilities(signature)
        ?? signature.Outputs.FirstOrDefault(output =>
            output.Datatype.StartsWith("FP", StringComparison.Ordinal)
        );

    /// <summary>Reads the additional outputs of an explained prediction.</summary>
    internal static Explanation Of(
        Prediction prediction,
        ModelSignature signature,
        IEnumerable<TensorSignature> inputs
    )
    {
        var outputs = prediction.Outputs;
        var contributions = inputs
            .Where(input =>
                outputs.GetValueOrDefault(Prefix + input.Name).ValueKind is JsonValueKind.Array
            )
            .SelectMany(input =>
                outputs.TryGetValue($"explained_words_{input.Name}", out var words)
                    ? words
                        .EnumerateArray()
                        .Select(
                            (word, i) =>
                                (
                                    Name: $"{input.Column ?? input.Name}: {word.GetString()}",
                                    Value: Number(outputs[Prefix + input.Name][i])
                                )
                        )
                    : Flatten(input.Column ?? input.Name, outputs[Prefix + input.Name], [])
            )
            .OrderByDescending(contribution => Math.Abs(contribution.Value));
        return new(
            Describe(signature, (int)Last("target")),
            Last("base"),
            Last("value"),
            [.. contributions]
        );

        double Last(string name) => Number(outputs[Prefix + name]);
    }

    private static string Describe(ModelSignature signature, int target)
    {
        var output = FindOutput(signature)!;
        var isSingle = output.Shape.Skip(1).All(size => size == 1);
        var labels = ModelOutputs.FindProbabilities(signature) is null
            ? []
            : ModelOutputs.Find(signature, output.Name)!.Classes;
        if (isSingle && labels.Count == 2)
            return $"the probability of {labels[1]}";
        if (!isSingle && target < labels.Count)
            return $"the probability of {labels[target]}";
        return isSingle ? output.Name : $"{output.Name}[{target}]";
    }

    internal static double Number(JsonElement value) =>
        value.ValueKind is JsonValueKind.Number ? value.GetDouble() : double.NaN;

    private static IEnumerable<(string Name, double Value)> Flatten(
        string name,
        JsonElement value,
        int[] index
    )
    {
        if (value.ValueKind is not JsonValueKind.Array)
            return
            [
                (index.Length == 0 ? name : $"{name}[{string.Join(", ", index)}]", Number(value)),
            ];

        var isSingle = value.GetArrayLength() == 1;
        return value
            .EnumerateArray()
            .SelectMany((element, i) => Flatten(name, element, isSingle ? index : [.. index, i]));
    }
}
