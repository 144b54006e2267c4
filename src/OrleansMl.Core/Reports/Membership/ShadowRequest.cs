namespace OrleansMl.Core.Reports.Membership;

/// <summary>Asks a worker to train shadow models: models with the version's configuration, each on a known half of the candidates.</summary>
public sealed record ShadowRequest
{
    /// <summary>The name of the worker's analysis.</summary>
    public const string Analysis = "shadow-models";

    /// <summary>The candidates, followed by rows that every shadow model may train on.</summary>
    public required ReportRows Rows { get; init; }

    /// <summary>For each shadow model, whether it trains on each candidate.</summary>
    public required IReadOnlyList<bool[]> Trained { get; init; }

    /// <summary>The name of the attacked output.</summary>
    public required string Output { get; init; }
}
