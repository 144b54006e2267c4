using System.Runtime.CompilerServices;

namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>Computes a graph's columns. A row has one slot for each column that an output needs. Thread-safe.</summary>
internal sealed class RowProgram
{
    private const int TableEntryBytes = 32;

    private readonly double[] _constants;
    private readonly Stage[] _stages;

    /// <summary>Assigns the columns' slots.</summary>
    public RowProgram(IReadOnlyList<Column> columns, IEnumerable<Column> outputs, bool usesVectors)
    {
        HashSet<Column> needed = [.. outputs];
        foreach (var column in columns.Reverse())
        {
            if (column.Operation is Operation.Input or Operation.Score)
                needed.Add(column);
            if (needed.Contains(column))
                needed.UnionWith(column.Operands);
        }

        Column[] kept = [.. columns.Where(needed.Contains)];
        var constants = Array.FindAll(kept, column => column.Operation is Operation.Constant);
        var variables = Array.FindAll(kept, column => column.Operation is not Operation.Constant);
        foreach (var column in constants.Concat(variables))
            column.Slot = Slots++;

        _constants = Array.ConvertAll(constants, column => column.Value);
        _stages = [.. SplitAtLayers(variables, usesVectors)];
        Bytes = kept.Sum(column =>
            Unsafe.SizeOf<Instruction>()
            + (column.Layer?.Bytes ?? 0)
            + ((long)TableEntryBytes * (column.Table?.Count ?? 0))
        );
    }

    public int Slots { get; }

    public long Bytes { get; }

    /// <summary>Writes the constants into a block of rows, which can then be run any number of times.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Prepare(Span<double> block)
    {
        for (var start = 0; start < block.Length; start += Slots)
            _constants.CopyTo(block[start..]);
    }

    /// <summary>Runs one stage at a time on all rows, so that a layer's tables stay in the cache. Returns false if a layer does.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool Run(Span<double> block)
    {
        foreach (var stage in _stages)
        {
            for (var start = 0; start < block.Length; start += Slots)
            {
                var row = block.Slice(start, Slots);
                Instruction.Run(stage.Instructions, row);
                if (stage.Layer is { } layer && !layer.Run(row, stage.Inputs, row[stage.Target..]))
                    return false;
            }
        }
        return true;
    }

    private static IEnumerable<Stage> SplitAtLayers(Column[] columns, bool usesVectors)
    {
        List<Instruction> pending = [];
        foreach (var column in columns)
        {
            if (column.Layer is not null)
                yield return new(
                    TakePending(),
                    column.Layer,
                    Array.ConvertAll(column.Operands, input => input.Slot),
                    column.Slot
                );
            else if (column.Operands.Length > 0)
                pending.Add(Instruction.Of(column));
        }
        yield return new(TakePending(), Layer: null, Inputs: [], Target: 0);

        Instruction[] TakePending()
        {
            Instruction[] taken = [.. usesVectors ? Instruction.Vectorize(pending) : pending];
            pending.Clear();
            return taken;
        }
    }

    private sealed record Stage(Instruction[] Instructions, Layer? Layer, int[] Inputs, int Target);
}
