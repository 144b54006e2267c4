using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Splitting;

/// <summary>Notices an append that repeats the newest rows of its dataset, as a file that is sent twice and overlapping exports do.</summary>
internal static class ResentRows
{
    // The rows compared depend on the append, and not on the dataset.
    private const int MinRows = 256;
    private const int MaxRows = 50_000;

    // Chance gives an added row an equal among the earlier ones as often as it gives one of those.
    private const double MinStandardErrors = 4;
    private const double MinExcess = 0.02;

    /// <summary>Returns a sentence that names the copies; null if chance explains them.</summary>
    public static async Task<string?> DescribeAsync(
        DatasetImportResult import,
        DatasetManifest parent,
        ILocalArtifacts artifacts,
        CancellationToken cancellationToken
    )
    {
        var rows = import.Shards.Sum(shard => shard.Rows);
        List<ulong> earlier;
        try
        {
            earlier = await HashLastAsync(parent.Shards, Math.Clamp(rows, MinRows, MaxRows));
        }
        catch (Exception error) when (error is ArtifactNotFoundException or UnavailableException)
        {
            // An append must succeed while the silo that holds older rows is down, or an erasure replaces them.
            return null;
        }

        var counts = earlier.CountBy(hash => hash).ToDictionary();
        var added = await HashLastAsync(import.Shards, MaxRows);
        var copies = added.Count(counts.ContainsKey);
        var repeats = earlier.Count(hash => counts[hash] > 1);
        var excess = ((double)copies / added.Count) - ((double)repeats / earlier.Count);
        var pooled = (double)(copies + repeats) / (added.Count + earlier.Count);
        var standardError = Math.Sqrt(
            pooled * (1 - pooled) * ((1.0 / added.Count) + (1.0 / earlier.Count))
        );
        return excess > Math.Max(MinExcess, MinStandardErrors * standardError)
            ? Invariant(
                $"{copies:N0} of the {(added.Count < rows ? "last " : "")}{Plurals.Count(added.Count, "appended row")} are copies of rows in {parent.Id}: was the file appended before? They are stored twice, and no update is scored on them."
            )
            : null;

        async Task<List<ulong>> HashLastAsync(IReadOnlyList<DatasetShard> shards, long wanted)
        {
            List<ulong> hashes = [];
            foreach (var shard in shards.Reverse().TakeWhile(_ => hashes.Count < wanted))
            {
                using var lease = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
                var skip = Math.Max(0, shard.Rows - (wanted - hashes.Count));
                await DedicatedThread.RunAsync(
                    () => hashes.AddRange(Hash(lease.Path, import.Schema, skip)),
                    cancellationToken
                );
            }
            return hashes;
        }
    }

    private static IEnumerable<ulong> Hash(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        long skip
    )
    {
        var hasher = new RowHasher(schema);
        return from batch in ShardReader.Read(path, schema, skip, long.MaxValue)
            let columns = batch.Columns.ToArray()
            from row in Enumerable.Range(0, batch.Rows)
            select hasher.Hash(columns, row);
    }
}
