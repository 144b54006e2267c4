using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>Settles the oldest predictions whose waiting time has ended: each gets the default outcome, or another row stands for its case.</summary>
/// <param name="due">Selects those predictions.</param>
/// <param name="versions">The versions whose evaluators were looked for. The rows of others wait for the next call.</param>
internal sealed class DefaultOutcomes(
    PredictionSession session,
    JoinContext context,
    RowFilter due,
    IReadOnlySet<int> versions
)
{
    public const int RowsAtOnce = 2_000;

    private const int KeysPerQuery = 64;
    private const int MaxBlocks = 4_096;

    public async Task ApplyAsync(GroundTruth outcome, TimeSpan wait)
    {
        var join = new OutcomeJoin(session, context, mayPack: false);
        var byKey = (await session.TakeAsync(due, RowsAtOnce, withInputs: false)).ToLookup(row =>
            row.KeyHash
        );
        foreach (var row in byKey[0])
            Settle(row, isSilent: true);

        // All due rows of a key are settled together, so the cost grows in proportion to its predictions.
        foreach (
            var keys in byKey
                .Where(rows => rows.Key != 0)
                .Chunk(KeysPerQuery)
                .TakeWhile(_ => session.Blocks.ReadCount < MaxBlocks)
        )
        {
            var histories = await session.FindByKeysAsync(
                [.. keys.Select(rows => rows.First().KnownKey)],
                MaxBlocks
            );
            foreach (var oldest in keys)
            {
                List<PredictionRecord> rows =
                [
                    .. oldest.Union(histories[oldest.Key]).OrderBy(row => row.Order),
                ];
                var silent = FindSilent(rows, (long)wait.TotalMilliseconds);
                foreach (var row in rows.Where(due.Includes))
                    Settle(row, silent.Contains(row));
            }
        }

        await join.SaveAsync();

        // An outcome that does not fit a prediction never will.
        void Settle(PredictionRecord row, bool isSilent)
        {
            if (
                !isSilent
                || (versions.Contains(row.Request.Version) && !join.ApplyDefault(row, outcome))
            )
                row.State = row.State with { Stage = RowStage.Collected };
        }
    }

    // A case that was reported for another label is not silent.
    private HashSet<PredictionRecord> FindSilent(List<PredictionRecord> rows, long wait)
    {
        HashSet<PredictionRecord> silent = [];
        foreach (var own in rows.GroupBy(row => context.LabelOf(row.Request.Version)))
        {
            var others = rows.Except(own).Where(row => row.State.HasReport).ToList();
            silent.UnionWith(
                KeyCases
                    .FindSilent([.. own], wait)
                    .Where(row =>
                        !others.Exists(other =>
                            other.State.KnownAt - row.Request.At is >= 0 and var delay
                            && delay < wait
                        )
                    )
            );
        }

        return silent;
    }
}
