using System.Buffers;
using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>Runs trees and linear models with their preprocessing, in place of ONNX Runtime (ADR 0049). Thread-safe.</summary>
internal sealed class GraphEvaluator(
    RowProgram program,
    InputReader[] readers,
    OutputWriter[] writers
)
{
    /// <summary>The most inputs, and the most outputs. A call keeps a position for each on the stack.</summary>
    public const int MaxTensors = 4096;

    /// <summary>A block of 128 KiB leaves most of the second-level cache to the model.</summary>
    private const int BlockSlots = 1 << 14;

    private readonly int _blockRows = Math.Max(1, BlockSlots / program.Slots);

    /// <summary>The memory that the evaluator holds.</summary>
    public required long Bytes { get; init; }

    /// <summary>
    /// Returns the outputs, or null if the request is invalid or empty, or a result is too large or not finite. The caller then uses
    /// ONNX Runtime, so that errors and special values do not depend on the engine.
    /// </summary>
    /// <param name="outputs">The outputs to return, in order; empty for all.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public InferenceTensor[]? TryRun(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        TensorMemory? memory
    )
    {
        var tensors = inputs as InferenceTensor[] ?? [.. inputs];
        if (tensors.Length != readers.Length || outputs.Count > writers.Length)
            return null;

        Span<int> sources = stackalloc int[readers.Length];
        Span<int> wanted = stackalloc int[outputs.Count == 0 ? writers.Length : outputs.Count];
        var rows = MatchInputs(tensors, sources);
        if (rows == 0 || !MatchOutputs(outputs, wanted))
            return null;

        var results = new InferenceTensor[wanted.Length];
        for (var i = 0; i < results.Length; i++)
        {
            if (writers[wanted[i]].Create(rows, memory) is not { } created)
                return null;
            results[i] = created;
        }

        var buffer = ArrayPool<double>.Shared.Rent(Math.Min(rows, _blockRows) * program.Slots);
        var succeeded = RunBlocks(tensors, sources, results, wanted, rows, buffer);
        ArrayPool<double>.Shared.Return(buffer);
        if (!succeeded)
            return null;

        for (var i = 0; i < results.Length; i++)
        {
            if (writers[wanted[i]].Finish(results[i], memory) is not { } finished)
                return null;
            results[i] = finished;
        }
        return results;
    }

    /// <summary>Finds each reader's tensor. Returns the number of rows, or 0 if the tensors do not fit.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int MatchInputs(InferenceTensor[] tensors, Span<int> sources)
    {
        var rows = 0;
        for (var i = 0; i < readers.Length; i++)
        {
            var reader = readers[i];
            var source = tensors[i].Name == reader.Name ? i : IndexOf(tensors, reader.Name);
            var count = source < 0 ? 0 : reader.CountRows(tensors[source]);
            if (i > 0 && count != rows)
                return 0;
            rows = count;
            sources[i] = source;
        }
        return rows;
    }

    private static int IndexOf(InferenceTensor[] tensors, string name) =>
        Array.FindIndex(tensors, tensor => tensor.Name == name);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool MatchOutputs(IReadOnlyList<string> names, Span<int> wanted)
    {
        var wantsAll = names.Count == 0;
        for (var i = 0; i < wanted.Length; i++)
        {
            wanted[i] = i;
            if (wantsAll)
                continue;

            var name = names[i];
            var writer = 0;
            while (writer < writers.Length && writers[writer].Name != name)
                writer++;
            if (writer == writers.Length || wanted[..i].Contains(writer))
                return false;
            wanted[i] = writer;
        }
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool RunBlocks(
        InferenceTensor[] tensors,
        Span<int> sources,
        InferenceTensor[] results,
        Span<int> wanted,
        int rows,
        double[] buffer
    )
    {
        var slots = program.Slots;
        Span<int> offsets = stackalloc int[readers.Length];
        program.Prepare(buffer.AsSpan(0, Math.Min(rows, _blockRows) * slots));
        for (var first = 0; first < rows; first += _blockRows)
        {
            var isLast = rows - first <= _blockRows;
            var block = buffer.AsSpan(0, Math.Min(rows - first, _blockRows) * slots);
            for (var i = 0; i < readers.Length; i++)
            {
                var data = tensors[sources[i]].Data.Span[offsets[i]..];
                var read = readers[i].Read(data, block, slots);
                if (read < 0 || (isLast && read != data.Length))
                    return false;
                offsets[i] += read;
            }

            if (!program.Run(block))
                return false;

            for (var i = 0; i < results.Length; i++)
            {
                if (!writers[wanted[i]].Write(block, slots, results[i], first))
                    return false;
            }
        }
        return true;
    }
}
