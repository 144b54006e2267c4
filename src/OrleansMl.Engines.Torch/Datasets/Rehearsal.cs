using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>
/// Builds an epoch of new and replayed rows. New rows appear once. Old rows are repeated as needed to match the whole dataset's class
/// proportions, so a class absent from the new rows keeps its frequency.
/// </summary>
internal static class Rehearsal
{
    /// <summary>Caps the replayed rows at this multiple of the rows loaded.</summary>
    private const int MaxReplayRatio = 10;

    /// <summary>Returns an epoch's unshuffled rows, as indices into the new rows followed by the old ones.</summary>
    /// <param name="fresh">New rows.</param>
    /// <param name="earlier">Old rows.</param>
    /// <param name="classes">Training rows of the whole dataset by class of the first output.</param>
    public static int[] Order(
        SplitTable fresh,
        SplitTable earlier,
        IReadOnlyDictionary<string, long> classes,
        ModelPlan plan
    )
    {
        var freshCounts = RowsOf(fresh, plan).ToDictionary(c => c.Key, c => (long)c.Value.Count);
        var rows = (long)fresh.Rows + earlier.Rows;
        // Large enough that no class's new rows exceed its target count.
        var scale = Math.Max(
            (double)rows / Math.Max(1, classes.Values.Sum()),
            freshCounts.Max(c => (double)c.Value / classes[c.Key])
        );
        var due = RowsOf(earlier, plan)
            .Select(c =>
                (
                    Rows: c.Value,
                    Times: Math.Max(
                        0,
                        (classes[c.Key] * scale) - freshCounts.GetValueOrDefault(c.Key)
                    )
                )
            )
            .ToList();
        var cut = Math.Min(1, MaxReplayRatio * rows / Math.Max(1, due.Sum(c => c.Times)));
        return
        [
            .. Enumerable.Range(0, fresh.Rows),
            .. due.SelectMany(c =>
                Enumerable
                    .Range(0, (int)Math.Round(c.Times * cut))
                    .Select(i => fresh.Rows + c.Rows[i % c.Rows.Count])
            ),
        ];
    }

    /// <summary>A table's rows by class of the first output.</summary>
    private static Dictionary<string, List<int>> RowsOf(SplitTable table, ModelPlan plan)
    {
        var found = new Dictionary<string, List<int>>();
        for (var row = 0; row < table.Rows; row++)
        {
            var label = (table.Targets is [var target, ..] ? target : null) switch
            {
                TargetColumn.Category category => plan.Heads[0].Classes[category.Classes[row][0]],
                TargetColumn.Binary binary => binary.Flags[row][0] > 0.5f ? "true" : "false",
                _ => "",
            };
            if (!found.TryGetValue(label, out var rows))
            {
                rows = [];
                found[label] = rows;
            }
            rows.Add(row);
        }
        return found;
    }
}
