using System.Buffers.Binary;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving;
using OrleansMl.Gateway.Serving.Json;
using static System.FormattableString;

namespace OrleansMl.Gateway.Serving;

/// <summary>Implements the protocol's classification extension, which returns an output's top classes as <c>score:index:label</c> strings.</summary>
internal static class TopClasses
{
    /// <summary>Checks that an output is numeric, with one score per class in the last dimension.</summary>
    /// <exception cref="InvalidInputException">The output cannot be interpreted as class scores.</exception>
    public static void RequireScores(string name, string datatype, int rank)
    {
        if (datatype is "BYTES" or "BOOL" || rank < 1)
            throw new InvalidInputException(
                $"output '{name}': classification requires a numeric tensor with one column per class, got {datatype} with {rank} dimensions."
            );
    }

    /// <summary>Returns a string tensor whose last dimension holds the top classes.</summary>
    public static InferenceTensor Of(
        InferenceTensor tensor,
        int classes,
        IReadOnlyList<string> labels
    )
    {
        RequireScores(tensor.Name, tensor.Datatype, tensor.Shape.Count);
        ClassScores.Require(tensor);
        var columns = (int)tensor.Shape[^1];
        var best = Math.Min(classes, columns);
        var texts = new List<byte[]>();
        var cursor = new TensorCursor(tensor);
        var scores = new double[columns];
        var order = new int[columns];
        while (!cursor.AtEnd)
        {
            for (var i = 0; i < columns; i++)
            {
                scores[i] = -cursor.NextNumber();
                order[i] = i;
            }
            // Break ties by the lower class index.
            Array.Sort(order, (a, b) =>
                scores[a] != scores[b] ? scores[a].CompareTo(scores[b]) : a.CompareTo(b)
            );
            foreach (var index in order.AsSpan(0, best))
            {
                texts.Add(
                    Encoding.UTF8.GetBytes(
                        index < labels.Count
                            ? Invariant($"{-scores[index]}:{index}:{labels[index]}")
                            : Invariant($"{-scores[index]}:{index}")
                    )
                );
            }
        }
        return new InferenceTensor
        {
            Name = tensor.Name,
            Datatype = "BYTES",
            Shape = [.. tensor.Shape.SkipLast(1), best],
            Data = Pack(texts),
        };
    }

    private static byte[] Pack(List<byte[]> texts)
    {
        var packed = new byte[texts.Sum(text => sizeof(uint) + text.Length)];
        var rest = packed.AsSpan();
        foreach (var text in texts)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(rest, (uint)text.Length);
            text.CopyTo(rest[sizeof(uint)..]);
            rest = rest[(sizeof(uint) + text.Length)..];
        }
        return packed;
    }
}
