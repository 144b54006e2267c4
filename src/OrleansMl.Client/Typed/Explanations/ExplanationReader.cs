using OrleansMl.Client.Serving;
using OrleansMl.Client.Serving.Typed;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Typed.Explanations;

/// <summary>Reads the explanation of one row from the outputs that it adds to a response.</summary>
internal static class ExplanationReader
{
    private const string Prefix = "explanation_";

    // The inputs' contributions are followed by the explained value, the baseline's value and the explained element.
    private const int Totals = 3;

    public static Explanation<TLabel> Read<TRow, TLabel>(
        InferenceResponse response,
        InputMapping<TRow> inputs,
        Prediction<TLabel> prediction
    )
    {
        if (prediction.Source is PredictionSource.Rule)
            return new() { Prediction = prediction };

        var outputs = response
            .Outputs.Where(output => output.Name.StartsWith(Prefix, StringComparison.Ordinal))
            .ToList();
        return new()
        {
            Prediction = prediction,
            ExplainedClass = response
                .Outputs.LastOrDefault(output => output.Name == "explained_class")
                ?.AsText()[0],
            ExplainedValue = Sum(outputs.Last(output => output.Name == $"{Prefix}value")),
            Baseline = Sum(outputs.Last(output => output.Name == $"{Prefix}base")),
            Contributions = outputs
                .SkipLast(Totals)
                .GroupBy(output =>
                    inputs.MemberOf(output.Name[Prefix.Length..])?.Name
                    ?? output.Name[Prefix.Length..]
                )
                .Select(property => new Contribution
                {
                    Property = property.Key,
                    Value = property.Sum(Sum),
                })
                .OrderByDescending(contribution => Math.Abs(contribution.Value))
                .ToArray(),
        };
    }

    private static double Sum(InferenceTensor tensor) =>
        tensor.Datatype == "FP64" ? tensor.AsFloat64().Sum() : tensor.AsFloat32().Sum();
}
