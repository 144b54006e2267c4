using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Storage.Blocks;
using OrleansMl.Updates.Values;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>The hashes under which the index lists a block of predictions. Stored indexes depend on them.</summary>
internal static class PredictionTerms
{
    /// <summary>The rows of a request that share a hash.</summary>
    public const int RowsPerTerm = 64;

    private const int TimeShift = 2;
    private const int RowBits = 12;
    private const int DroppedKeyBits = 32;

    /// <summary>Returns 96 bits that identify a key, however it is spelled. The lower 64 are its hash in the index.</summary>
    public static UInt128 HashKey(string key) =>
        BlockIndex.Hash(ValueText.ToKey(key)) >> DroppedKeyBits;

    /// <summary>
    /// The requests of 4 ms share an entry, which keeps the index small and makes it grow at its end. A table's batches all have the same
    /// time, so each gets its own.
    /// </summary>
    public static long OfRow(PredictionId? parsed, string id, int row) =>
        (
            parsed is { } known && !TableQueries.MayBeOfTable(known)
                ? known.Milliseconds >> TimeShift << RowBits
                : (long)BlockIndex.Hash(id)
        ) ^ (row / RowsPerTerm);

    public static long OfUnit(string unit) => (long)BlockIndex.Hash(unit);

    /// <summary>Lists the hashes of some rows' IDs and keys, possibly with repetitions.</summary>
    public static IEnumerable<long> OfRows(IEnumerable<PredictionRecord> rows)
    {
        (RequestHeader, int)? previous = null;
        foreach (var row in rows)
        {
            var current = (row.Request, row.Row / RowsPerTerm);
            if (previous != current)
                yield return OfRow(row.Request.Parsed, row.Request.Id, row.Row);
            if (row.KeyHash != 0)
                yield return (long)row.KeyHash;
            previous = current;
        }
    }

    public static IEnumerable<long> OfUnits(
        IEnumerable<PredictionRecord> rows,
        Func<PredictionRecord, RowState> stateOf
    ) =>
        rows.Select(row => row.FindSharedUnit(stateOf(row)))
            .OfType<string>()
            .Distinct()
            .Select(OfUnit);
}
