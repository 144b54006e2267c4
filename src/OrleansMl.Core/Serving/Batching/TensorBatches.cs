using System.Buffers.Binary;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Batching;

/// <summary>Concatenates calls' tensors along the first dimension and splits the outputs per call.</summary>
public static class TensorBatches
{
    /// <summary>Concatenates the inputs of one group's calls, which must list their inputs in the same order.</summary>
    /// <param name="rows">The total row count.</param>
    /// <param name="memory">Provides the rented buffer.</param>
    public static InferenceTensor[] Gather(
        IReadOnlyList<IReadOnlyList<InferenceTensor>> calls,
        long rows,
        TensorMemory memory
    )
    {
        ArgumentNullException.ThrowIfNull(calls);
        ArgumentNullException.ThrowIfNull(memory);
        var gathered = new InferenceTensor[calls[0].Count];
        for (var i = 0; i < gathered.Length; i++)
        {
            var bytes = 0;
            foreach (var call in calls)
                bytes = checked(bytes + call[i].Data.Length);
            var block = memory.Rent(bytes).AsMemory(0, bytes);
            var at = 0;
            foreach (var call in calls)
            {
                call[i].Data.Span.CopyTo(block.Span[at..]);
                at += call[i].Data.Length;
            }
            gathered[i] = calls[0][i] with
            {
                Shape = WithRows(calls[0][i].Shape, rows),
                Data = block,
            };
        }
        return gathered;
    }

    /// <summary>Splits a batch's outputs into per-call slices without copying.</summary>
    /// <param name="rows">Each call's row count, in gather order.</param>
    /// <exception cref="InvalidDataException">An output's row count differs from the calls' total.</exception>
    public static InferenceTensor[][] Split(
        IReadOnlyList<InferenceTensor> outputs,
        IReadOnlyList<int> rows
    )
    {
        ArgumentNullException.ThrowIfNull(outputs);
        ArgumentNullException.ThrowIfNull(rows);
        var split = new InferenceTensor[rows.Count][];
        for (var call = 0; call < split.Length; call++)
            split[call] = new InferenceTensor[outputs.Count];
        var all = rows.Sum(count => (long)count);
        for (var i = 0; i < outputs.Count; i++)
        {
            var output = outputs[i];
            if (output.Shape.Count == 0 || output.Shape[0] != all)
                throw new InvalidDataException(
                    $"the model returned output '{output.Name}' with shape [{string.Join(", ", output.Shape)}] for a batch of {all} rows; expected one output row per input row."
                );
            var at = 0;
            for (var call = 0; call < split.Length; call++)
            {
                var bytes = Length(output, rows[call], all, at);
                split[call][i] = output with
                {
                    Shape = WithRows(output.Shape, rows[call]),
                    Data = output.Data.Slice(at, bytes),
                };
                at += bytes;
            }
        }
        return split;
    }

    private static int Length(InferenceTensor output, int rows, long all, int at)
    {
        if (output.Datatype != TensorDatatypes.Bytes)
            return (int)(output.Data.Length / all * rows);
        var elements = (long)rows;
        for (var i = 1; i < output.Shape.Count; i++)
            elements *= output.Shape[i];
        var data = output.Data.Span[at..];
        var length = 0;
        for (var i = 0L; i < elements; i++)
            length += sizeof(uint) + (int)BinaryPrimitives.ReadUInt32LittleEndian(data[length..]);
        return length;
    }

    private static long[] WithRows(IReadOnlyList<long> shape, long rows)
    {
        long[] changed = [.. shape];
        changed[0] = rows;
        return changed;
    }
}
