using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>All that can change about a stored prediction.</summary>
internal sealed record RowState(RowStage Stage)
{
    public static RowState Pending { get; } = new(RowStage.Pending);

    public static RowState Untracked { get; } = new(RowStage.Untracked);

    public RowOutcome Outcome { get; init; }

    /// <summary>How often cycles have claimed the row: 0, 1, or 2 for more.</summary>
    public int Claims { get; init; }

    public string? Label { get; init; }

    public double? Actual { get; init; }

    public string? Query { get; init; }

    /// <summary>When the first report arrived, in Unix milliseconds.</summary>
    public long? KnownAt { get; init; }

    /// <summary>The window in which the outcome counts; null if it counts in none.</summary>
    public QualityPeriod? Window { get; init; }

    /// <inheritdoc cref="JoinedRow.IsInPredictionWindow"/>
    public bool IsInPredictionWindow { get; init; }

    /// <summary>Whether the outcome counts in a forecast or query that other requests can share.</summary>
    public bool IsInSharedUnit { get; init; }

    /// <summary>Whether nobody reported the outcome, so that any report replaces it.</summary>
    public bool IsDefault { get; init; }

    /// <summary>Whether the outcome was reported by the row's key.</summary>
    public bool IsByKey { get; init; }

    /// <summary>The hashes of the IDs of the key's latest reports, up to this row's.</summary>
    public IReadOnlyList<long> Reports { get; init; } = [];

    public bool HasReport => Outcome is not RowOutcome.Open && !IsDefault;

    public bool IsUncollected => Stage is RowStage.Pending or RowStage.Claimed;

    /// <summary>Whether another prediction of its key got the outcome of its case.</summary>
    public bool IsSuperseded => Stage is RowStage.Collected && Outcome is RowOutcome.Open;
}
