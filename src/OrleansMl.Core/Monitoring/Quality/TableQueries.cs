using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>
/// A request is one query, but a table can hold many, so its grades must name theirs. A table's prediction IDs are marked, so that a grade is
/// checked without reading its prediction.
/// </summary>
public static class TableQueries
{
    private const ulong Marker = 0x7AB1_E500_0000_0000;
    private const ulong UniqueBits = 0x0000_00FF_FFFF_FFFF;

    /// <summary>Returns the ID of a job's batch. It is not signed, because a job's results are not private to one caller.</summary>
    /// <param name="offset">A number that no other batch of the table has.</param>
    public static PredictionId Mark(PredictionId id, long offset = 0) =>
        new(
            id.Version,
            id.Experiment,
            id.Milliseconds,
            Marker | (unchecked(id.Number + (ulong)offset) & UniqueBits)
        );

    /// <summary>Returns why a grade cannot be assigned to a query, or null.</summary>
    internal static string? Check(GroundTruthOutcome outcome, Func<PredictionId, bool> isSigned) =>
        outcome.Query is null && IsOfTable(outcome, isSigned)
            ? Invariant(
                $"Row {outcome.Row} of prediction {outcome.Id} belongs to a table, which can hold several queries: expected its query in the field 'query', got none."
            )
            : null;

    /// <summary>Checks whether an ID is of a table's batch. An unsigned ID of a single request can look like that by chance.</summary>
    public static bool MayBeOfTable(PredictionId id) =>
        (id.Number & ~UniqueBits) == Marker || CanarySteps.IsOfTable(id);

    /// <summary>Names a table's query, whose rows can lie in several batches; null for any other row. All batches have the table's time.</summary>
    public static string? FindUnit(LoggedPrediction prediction, string? query) =>
        query is not null
        && PredictionId.TryParse(prediction.Id, null, out var id)
        && MayBeOfTable(id)
            ? Invariant($"{id.Version}/{id.Experiment}/{id.Milliseconds}/{query}")
            : null;

    // In an unsigned ID, the byte with the flag may be random.
    private static bool IsOfTable(GroundTruthOutcome outcome, Func<PredictionId, bool> isSigned) =>
        PredictionId.TryParse(outcome.Id, null, out var id)
        && ((id.Number & ~UniqueBits) == Marker || (CanarySteps.IsOfTable(id) && isSigned(id)));
}
