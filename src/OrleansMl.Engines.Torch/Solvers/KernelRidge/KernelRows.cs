using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Datasets;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Solvers.KernelRidge;

/// <summary>Reads a table as double-precision matrices: one-hot features, and one regression target per class or number.</summary>
internal sealed class KernelRows(SplitTable table, ModelPlan plan)
{
    private readonly KernelLayer _layer = (KernelLayer)plan.Combiner[0];
    private readonly DesignRows _design = new(table, plan);

    /// <summary>The number of rows.</summary>
    public int Count => table.Rows;

    /// <summary>Returns at most this many evenly spaced rows, which also cover a table that is sorted by its label.</summary>
    public (torch.Tensor Features, torch.Tensor Targets) Sample(int max)
    {
        var count = Math.Min(max, Count);
        return Read([.. Enumerable.Range(0, count).Select(i => (int)((long)i * Count / count))]);
    }

    /// <summary>Returns some rows, which must be in ascending order.</summary>
    public (torch.Tensor Features, torch.Tensor Targets) Read(int[] rows) =>
        (
            torch.tensor(Features(rows), [rows.Length, _layer.Inputs]),
            torch.tensor(Targets(rows), [rows.Length, _layer.Outputs])
        );

    private double[] Features(int[] rows)
    {
        var values = new double[rows.Length * _layer.Inputs];
        var start = 0;
        var loaded = 0;
        for (var i = 0; i < rows.Length; i++)
        {
            if (rows[i] >= start + loaded)
            {
                start = rows[i];
                loaded = _design.Load(rows[i]);
            }

            var from = rows[i] - start;
            var to = values.AsSpan(i * _layer.Inputs, _layer.Inputs);
            for (var j = 0; j < _design.Numbers && _design.Places[j] >= 0; j++)
                to[_design.Places[j]] = _design.Values[(from * _design.Numbers) + j];
            foreach (
                var mark in _design.Marks.AsSpan(from * _design.MarksOfRow, _design.MarksOfRow)
            )
                to[_design.Places[mark]] = 1;
        }
        return values;
    }

    private double[] Targets(int[] rows)
    {
        var values = new double[rows.Length * _layer.Outputs];
        var offset = 0;
        foreach (var (head, target) in plan.Heads.Zip(table.Targets))
        {
            var width = ((LinearLayer)head.Layers[0]).Outputs;
            for (var i = 0; i < rows.Length; i++)
                WriteTarget(
                    head,
                    target,
                    rows[i],
                    values.AsSpan((i * _layer.Outputs) + offset, width)
                );
            offset += width;
        }
        return values;
    }

    private static void WriteTarget(HeadPlan head, TargetColumn target, int row, Span<double> to)
    {
        if (target.Probabilities is { } labels)
        {
            // A binary label lists false and true, and only true is a target.
            var probabilities = labels[row][^to.Length..];
            for (var i = 0; i < to.Length; i++)
                to[i] = probabilities[i];
        }
        else if (target is TargetColumn.Category category)
            to[category.Classes[row][0]] = 1;
        else if (target is TargetColumn.Binary)
            to[0] = target.Read(row);
        else
            to[0] = ((double)target.Read(row) - head.TargetShift) / head.TargetScale;
    }
}
