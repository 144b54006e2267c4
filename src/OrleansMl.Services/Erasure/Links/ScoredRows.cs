using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Erasure.Links;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Services.Erasure.Links;

/// <summary>Finds the predictions for erased rows in scored datasets: by position if each row was scored, and else by the kept columns.</summary>
internal sealed class ScoredRows(DatasetRows rows)
{
    /// <summary>Saves the positions in the attempt's state, and returns whether there are new ones.</summary>
    public async Task<bool> LocateAsync(
        RowTrace trace,
        DatasetManifest version,
        Dictionary<string, DatasetRows.JudgedShard> judged,
        CancellationToken cancellationToken
    )
    {
        var scored = version.Lineage!;
        var saved = trace.FindScored(version);
        var isRewritten = saved is not null && version.ErasedBy == trace.Attempt.Record.Id;

        // If another erasure has moved the rows, the positions no longer lead to them.
        if (saved is not null && saved.ErasedAt != version.ErasedAt)
            trace.SetScored(
                version,
                saved = new(
                    version.ErasedAt,
                    [],
                    saved.IsComplete && (isRewritten || saved.Rows.Count == 0)
                )
            );
        if (
            !trace.Map.Versions.TryGetValue(scored.Input, out var input)
            || (await rows.JudgeAsync(trace, input, judged, cancellationToken)).Positions
                is not { Count: > 0 } erased
        )
            return false;

        List<long> positions = [];
        var count = 0L;
        await rows.ReadAsync(trace, input, Number, cancellationToken, split: scored.Split);

        // After an interrupted erasure, equal counts can stand for different rows.
        var isAligned =
            scored.UnscoredRows == 0
            && count == version.Rows
            && (version.ErasedBy ?? input.ErasedBy) == input.ErasedBy;
        var isDone =
            positions.Count == 0
            || (isRewritten && scored.UnscoredRows == 0 && count - positions.Count == version.Rows);
        var (found, isComplete) =
            isAligned ? (positions, true)
            : isDone ? ([], true)
            : await MatchAsync(trace, version, input, erased, cancellationToken);

        List<long> all = [.. found.Union(saved?.Rows ?? [])];
        trace.SetScored(
            version,
            new(version.ErasedAt, all, isComplete && saved?.IsComplete != false)
        );
        return all.Count > (saved?.Rows.Count ?? 0);

        void Number(TracedRow row, long position)
        {
            if (erased.Contains(position))
                positions.Add(count);
            count++;
        }
    }

    /// <summary>Reports a version that may have predictions for erased rows besides the located ones.</summary>
    public static void Report(RowTrace trace, DatasetManifest version, DatasetManifest? input)
    {
        var attempt = trace.Attempt;
        if (version.Lineage is not { } scored || !attempt.Includes(scored.Input.Name))
            return;

        var saved = trace.FindScored(version);
        if (saved is { IsComplete: true } || (saved is null && trace.Map.IsNamed(version.Schema)))
            return;

        var hadRows = attempt.HasRead(LineageNodeIds.Of(scored.Input), version.CreatedAt);
        var isLost =
            saved is not null
            || (
                input is null
                    ? hadRows
                        || trace.Map.Versions.Values.Any(other =>
                            other.Id.Name == scored.Input.Name && trace.Map.IsNamed(other.Schema)
                        )
                    : hadRows
                        && version.Rows + scored.UnscoredRows
                            != input
                                .Statistics.Where(part =>
                                    (scored.Split ?? part.Split) == part.Split
                                )
                                .Sum(part => part.Rows)
            );
        if (isLost)
            attempt.ReportDoubt(
                DeletionKinds.Dataset,
                $"{version.Id}",
                $"its predictions cannot all be matched to the rows of {scored.Input}; delete and purge the version, and score again"
            );
        else if (input is null)
            attempt.OutOfReach.Add(
                $"The predictions in {version.Id}, whose input {scored.Input} was deleted."
            );
    }

    private async Task<(List<long> Positions, bool IsComplete)> MatchAsync(
        RowTrace trace,
        DatasetManifest version,
        DatasetManifest input,
        HashSet<long> erased,
        CancellationToken cancellationToken
    )
    {
        // The kept columns come first. An output may have the name of a column too, but then its values are not the input's.
        var kept = version
            .Schema.TakeWhile(column =>
                input.Schema.Any(other => (other.Name, other.Kind) == (column.Name, column.Kind))
            )
            .Where(RowEraser.IsSearchable)
            .Select(column => column.Name)
            .ToList();
        for (; kept.Count > 0; kept.RemoveAt(kept.Count - 1))
        {
            var key = new RowKey("", KeyRole.Origin, kept);
            HashSet<ulong> own = [];
            HashSet<ulong> others = [];
            await rows.ReadAsync(
                trace,
                input,
                (row, position) => (erased.Contains(position) ? own : others).Add(Hash(row)),
                cancellationToken,
                split: version.Lineage!.Split,
                others: kept
            );

            List<long> positions = [];
            var isCopy = true;
            await rows.ReadAsync(trace, version, Match, cancellationToken, others: kept);
            if (isCopy)
                return (positions, !own.Overlaps(others));

            ulong Hash(TracedRow row) => RowKey.Shorten(key.Read(row) ?? "");

            void Match(TracedRow row, long position)
            {
                var hash = Hash(row);
                if (others.Contains(hash))
                    return;

                isCopy &= own.Contains(hash);
                positions.Add(position);
            }
        }
        return ([], false);
    }
}
