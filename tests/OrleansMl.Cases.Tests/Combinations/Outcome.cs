using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Cases.Tests.Combinations;

/// <summary>What a consumer reported about one model version on the test split; each consumer fills in what it reports.</summary>
/// <param name="Version">The version, <c>name@number</c>: the kind's own, or the one that the consumer trained.</param>
internal sealed record Outcome(string Version)
{
    /// <summary>For each target, each row's prediction.</summary>
    public IReadOnlyList<double[]>? Predictions { get; init; }

    /// <summary>For each target, the mean prediction.</summary>
    public IReadOnlyList<double>? Means { get; init; }

    /// <summary>For each target, its metric on the rows.</summary>
    public IReadOnlyList<double>? Metrics { get; init; }

    /// <summary>For each target, its metric in a three-fold cross-validation.</summary>
    public IReadOnlyList<double>? CrossValidated { get; init; }

    /// <summary>How the consumer says that it joined the rows; null: it reports no summary.</summary>
    public Func<FeatureJoinSummary?>? Features { get; init; }
}
