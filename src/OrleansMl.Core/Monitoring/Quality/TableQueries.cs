using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Serving.Traffic;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>
/// A request is one query, but a table can hold many, so its grades must name theirs. A table's prediction IDs are marked, because a grade can
/// arrive before its prediction is stored.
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

    /// <summary>Returns a warning if more queries span batches than those that a sorted table has at the batches' ends; otherwise null.</summary>
    internal static string? FindScattered(
        IEnumerable<GroundTruthOutcome> outcomes,
        Func<PredictionId, bool> isSigned
    )
    {
        var tables = outcomes
            .Where(outcome => outcome.Query is not null && IsOfTable(outcome, isSigned))
            .GroupBy(outcome => (outcome.Version, outcome.At));
        foreach (var table in tables)
        {
            var divided = table
                .GroupBy(outcome => outcome.Query)
                .Count(query => CountBatches(query) > 1);
            if (divided >= CountBatches(table))
                return Invariant(
                    $"{divided:N0} queries span several prediction IDs, and each part counts as a query of its own, which distorts NDCG. Sort the table by its query before you score it."
                );
        }

        return null;
    }

    private static int CountBatches(IEnumerable<GroundTruthOutcome> outcomes) =>
        outcomes.DistinctBy(outcome => outcome.Id).Count();

    // In an unsigned ID, the byte with the flag may be random.
    private static bool IsOfTable(GroundTruthOutcome outcome, Func<PredictionId, bool> isSigned) =>
        PredictionId.TryParse(outcome.Id, null, out var id)
        && ((id.Number & ~UniqueBits) == Marker || (CanarySteps.IsOfTable(id) && isSigned(id)));
}
