using OrleansMl.Core.Numerics;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Increments.Rows;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>
/// Finds rows with a number far outside all others, such as -9999. One such row can decide a linear model's weight, and every later update
/// would keep that weight.
/// </summary>
/// <param name="Rows">The rows without those.</param>
/// <param name="Notes">A warning for each input that has such new rows.</param>
internal sealed record ExtremeInputs(RefitRows Rows, IReadOnlyList<string> Notes)
{
    /// <summary>The fraction of the rows on either side of an input's usual range.</summary>
    private const double Tail = 0.02;

    /// <summary>The distance from that range at which a value is extreme, in widths of the range.</summary>
    private const double MaxDistance = 4;

    /// <summary>If a larger fraction of the new rows is extreme, the input has changed.</summary>
    private const double MaxFraction = 0.1;

    public static ExtremeInputs Find(ModelPlan model, SplitTable table, RefitRows rows)
    {
        RowRoles[] roles = [.. rows.Roles];
        int[] all = [.. Enumerable.Range(0, table.Rows)];
        var usual = RowTables.Thin(all[..^rows.OpenWeights.Count]);
        var added = rows.With(RowRoles.New).Length;
        List<string> notes = [];
        foreach (var (input, read) in NumbersOf(model, table))
        {
            var values = Array.ConvertAll(usual, row => read(row));
            var low = OrderStatistics.Quantile(values, Tail);
            var high = OrderStatistics.Quantile(values, 1 - Tail);
            var margin = MaxDistance * (high - low);
            var extreme = Array.FindAll(all, row =>
                read(row) < low - margin || read(row) > high + margin
            );
            var count = extreme.Count(row => rows.Roles[row].HasFlag(RowRoles.New));
            if (margin == 0 || count > MaxFraction * added)
                continue;

            foreach (var row in extreme)
                roles[row] = RowRoles.None;
            if (count > 0)
                notes.Add(
                    $"Warning: the update left out {Plurals.Count(count, "new row")} whose '{input.Column}' lies far outside the range of the other rows."
                );
        }

        var kept = rows with { Roles = roles };
        return added == 0 || kept.Learned(isServed: false).Length > 0
            ? new(kept, notes)
            : new(rows, []);
    }

    private static IEnumerable<(InputPlan Input, Func<int, float> Read)> NumbersOf(
        ModelPlan model,
        SplitTable table
    )
    {
        foreach (var (group, column) in InputGroup.Of(model).Zip(table.Features))
        {
            var next = 0;
            foreach (var input in group.Inputs)
            {
                var offset = next;
                next += input.Width;
                if (input.Transform is NumberTransform && column is FeatureColumn.Dense dense)
                    yield return (input, row => dense.Values[row][offset]);
            }
        }
    }
}
