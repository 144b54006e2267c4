using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Retraining.Rows;

/// <summary>
/// Replaces the copied rows whose cases still awaited a report, once that arrives. Their label may be a default, or a <c>false</c> that
/// only means "not yet". Such a row has no prediction ID, and a negative hash of its prediction as its row number.
/// </summary>
internal sealed class ProvisionalRows(OutcomeDatasets datasets)
{
    // Any tool can read a number of 52 bits exactly.
    private const int DroppedBits = 12;

    public static long LinkOf((string Id, long Row) prediction) =>
        ~(long)(
            KeyHash.Of(FormattableString.Invariant($"{prediction.Id}/{prediction.Row}"))
            >> DroppedBits
        );

    /// <summary>Removes the rows that reports replace, and the default outcomes of cases that have a row. It can be repeated after a crash.</summary>
    public async Task<(DatasetManifest Rows, IReadOnlyList<OutcomeRow> Outcomes)> ReplaceAsync(
        Cycle cycle,
        DatasetManifest rows,
        IReadOnlyList<OutcomeRow> outcomes,
        CancellationToken cancellationToken
    )
    {
        var found = await datasets.LocateAsync(
            rows,
            outcomes
                .Where(row => row.Prediction.At <= cycle.State.LinkedUntil)
                .Select(IdentityOf)
                .ToHashSet(),
            cancellationToken
        );
        if (found.Count == 0)
            return (rows, outcomes);

        var isDefault = outcomes
            .Where(row => found.ContainsKey(IdentityOf(row)))
            .ToLookup(row => row is { Truth: not null, KnownAt: null }, IdentityOf);
        HashSet<(string, long)> replaced = [.. isDefault[false]];
        HashSet<DatasetShard> shards = [.. replaced.Select(row => found[row])];
        var schema = rows.Schema;
        var changed =
            replaced.Count == 0
                ? rows
                : await datasets.RewriteAsync(
                    cycle.Dataset,
                    cycle.Model,
                    rows,
                    schema,
                    [
                        .. ShardPart
                            .Of(rows)
                            .Select(part =>
                                shards.Contains(part.Shard) ? part with { Change = Remove } : part
                            ),
                    ],
                    cancellationToken
                );
        return (changed!, [.. outcomes.ExceptBy(isDefault[true], IdentityOf)]);

        DatasetBatch Remove(DatasetBatch batch)
        {
            var identities = OutcomeColumns.Identify(batch, schema);
            return BatchRows.Where(batch, schema, row => !replaced.Contains(identities[row]));
        }
    }

    private static (string Id, long Row) IdentityOf(OutcomeRow row) =>
        (null!, LinkOf(row.Identity));
}
