using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Datasets;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Solving.KernelRidge;

/// <summary>Reads a table as double-precision matrices: one-hot features, and one regression target per class or number.</summary>
internal sealed class KernelRows(SplitTable table, ModelPlan plan)
{
    private readonly KernelLayer _layer = (KernelLayer)plan.Combiner[0];

    /// <summary>The number of rows.</summary>
    public int Count => table.Rows;

    /// <summary>Returns at most this many evenly spaced rows, which also cover a table that is sorted by its label.</summary>
    public (torch.Tensor Features, torch.Tensor Targets) Sample(int most)
    {
        var count = Math.Min(most, Count);
        return Read([.. Enumerable.Range(0, count).Select(i => (int)((long)i * Count / count))]);
    }

    /// <summary>Returns some rows.</summary>
    public (torch.Tensor Features, torch.Tensor Targets) Read(int[] rows)
    {
        var part = table.Take(rows);
        return (
            torch.tensor(Features(part), [rows.Length, _layer.Inputs]),
            torch.tensor(Targets(part), [rows.Length, _layer.Outputs])
        );
    }

    private double[] Features(SplitTable part)
    {
        var design = new DesignRows(part, plan);
        var values = new double[part.Rows * _layer.Inputs];
        for (var start = 0; start < part.Rows; start += DesignRows.ChunkRows)
        {
            var count = design.Load(start);
            for (var i = 0; i < count; i++)
            {
                var row = values.AsSpan((start + i) * _layer.Inputs, _layer.Inputs);
                for (var j = 0; j < design.Numbers && design.Places[j] >= 0; j++)
                    row[design.Places[j]] = design.Values[(i * design.Numbers) + j];
                foreach (var mark in design.Marks.AsSpan(i * design.MarksOfRow, design.MarksOfRow))
                    row[design.Places[mark]] = 1;
            }
        }
        return values;
    }

    private double[] Targets(SplitTable part)
    {
        var values = new double[part.Rows * _layer.Outputs];
        var offset = 0;
        foreach (var (head, target) in plan.Heads.Zip(part.Targets))
        {
            var width = ((LinearLayer)head.Layers[0]).Outputs;
            for (var row = 0; row < part.Rows; row++)
                WriteTarget(
                    head,
                    target,
                    row,
                    values.AsSpan((row * _layer.Outputs) + offset, width)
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
