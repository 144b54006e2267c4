using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Solvers.KernelRidge;

/// <summary>A sample of training rows that includes the rare classes, on which class probabilities are calibrated.</summary>
/// <param name="Rows">The rows, ascending.</param>
/// <param name="Weights">Weights that restore the classes' frequencies. Their mean is 1.</param>
internal sealed record CalibrationRows(int[] Rows, double[] Weights)
{
    /// <summary>The rows that are drawn in proportion to the classes, and the most that rare classes add.</summary>
    private const int Size = 1_000;

    /// <summary>Draws evenly spaced rows of each class. A row with several labels counts for its rarest one.</summary>
    public static CalibrationRows Of(SplitTable table)
    {
        List<TargetColumn> labels =
        [
            .. table.Targets.Where(target => target is not TargetColumn.Number),
        ];
        var frequencies = Enumerable
            .Range(0, table.Rows)
            .SelectMany(LabelsOf)
            .CountBy(label => label)
            .ToDictionary();
        var sizes = Enumerable.Range(0, table.Rows).CountBy(StratumOf).ToDictionary();

        var seen = sizes.Keys.ToDictionary(stratum => stratum, _ => 0L);
        var rows = new List<int>();
        var weights = new List<double>();
        for (var row = 0; row < table.Rows; row++)
        {
            var stratum = StratumOf(row);
            long size = sizes[stratum];
            var quota = Math.Clamp(
                Math.Max(size * Size / table.Rows, Size / 2 / sizes.Count),
                1,
                size
            );
            if (seen[stratum]++ * quota % size >= quota)
                continue;

            rows.Add(row);
            weights.Add((double)size / quota);
        }

        var mean = weights.Average();
        return new([.. rows], [.. weights.Select(weight => weight / mean)]);

        IEnumerable<(int, float)> LabelsOf(int row) =>
            labels.Select((target, i) => (i, target.Read(row)));

        (int, float) StratumOf(int row) =>
            labels.Count == 0 ? default : LabelsOf(row).MinBy(label => frequencies[label]);
    }
}
