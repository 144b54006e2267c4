using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Federated.Core.Packaging;

namespace OrleansMl.Federated.Core.Tables;

/// <summary>The features that a job starts from, or that it adds to its start version.</summary>
/// <param name="Hidden">The widths of the hidden layers; empty for an additive model.</param>
public sealed record TableFeatures(
    IReadOnlyList<DeclaredInput> Inputs,
    IReadOnlyList<DeclaredOutput> Outputs,
    IReadOnlyList<int> Hidden
)
{
    private const int MaxBins = 512;
    private const int AllBins = 12_000;
    private const int MaxCountedValues = 50;

    /// <summary>Few bins and few examples per device keep the counts above the noise.</summary>
    private const int PrivateBins = 16;
    private const int PrivateExamples = 2;

    /// <summary>Returns a job's features, or null if it does not start from any.</summary>
    public static TableFeatures? Of(FederatedModel model) =>
        model.Features is { } json
            ? JsonSerializer.Deserialize<TableFeatures>(json, ContractsJson.Options)
            : null;

    /// <summary>Checks whether a job continues a version with its own list of features, of which some may be new.</summary>
    public static bool Grows(FederatedModel model) =>
        model is { Start: not null, Features: not null };

    public string ToJson() => JsonSerializer.Serialize(this, ContractsJson.Options);

    /// <summary>Returns the statistics from which the model gets its knots, scaling and base rate.</summary>
    public StatisticsSpec ToStatistics(bool isPrivate)
    {
        var output = Outputs[0];
        var numbers = Inputs.Where(input => input.Type is FeatureType.Number).ToList();
        var bins = isPrivate ? PrivateBins : Math.Min(MaxBins, AllBins / (numbers.Count + 1));

        // The model needs no counts of categories, but they show unlisted values even under secure aggregation.
        var categories = Inputs.Where(input =>
            !isPrivate && input is { Type: FeatureType.Category, Values.Count: <= MaxCountedValues }
        );
        var target = output.Column ?? output.Name;
        return new()
        {
            Columns =
            [
                .. numbers.Select(input =>
                    Number(input.Column ?? input.Name, input.Min, input.Max)
                ),
                .. categories.Select(input => Category(input.Column ?? input.Name, input.Values!)),
                output.Type switch
                {
                    FeatureType.Number => Number(target, output.Min, output.Max),
                    FeatureType.Binary => Category(target, ["false", "true"]),
                    _ => Category(target, output.Classes),
                },
            ],
            MaxExamples = isPrivate ? PrivateExamples : null,
        };

        StatisticsColumn Number(string name, double? min, double? max) =>
            new()
            {
                Name = name,
                Min = min,
                Max = max,
                Bins = bins,
            };

        static StatisticsColumn Category(string name, IReadOnlyList<string> values) =>
            new() { Name = name, Values = values };
    }
}
