using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Serving.Retraining;

/// <summary>
/// Describes a model that has no training rows yet. Its version returns the prediction of the application's rule, which each request sends in
/// <see cref="RetrainingPolicy.RuleColumn"/>.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.RuleRegistration")]
public sealed record RuleRegistration
{
    /// <summary>The training configuration, as YAML, that continuous training repeats on the outcomes. Its dataset need not exist.</summary>
    [Id(0)]
    public required string Config { get; init; }

    /// <summary>The columns of a row, at most 1,000. Those that the configuration does not exclude are the version's inputs.</summary>
    [Id(1)]
    public required IReadOnlyDictionary<string, ColumnKind> Columns { get; init; }
}
