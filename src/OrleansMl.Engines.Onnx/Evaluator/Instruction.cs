using System.Numerics;
using System.Runtime.CompilerServices;

namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>An operation on the slots of a row. With a <see cref="Count"/> above 1, it applies to that many adjacent slots.</summary>
internal readonly record struct Instruction(
    Operation Operation,
    bool IsSingle,
    int Target,
    int First,
    int Second,
    int Third,
    Dictionary<long, double>? Table
)
{
    private int Count { get; init; } = 1;

    public static Instruction Of(Column column)
    {
        return new(
            column.Operation,
            column.IsSingle,
            column.Slot,
            SlotOf(0),
            SlotOf(1),
            SlotOf(2),
            column.Table
        );

        int SlotOf(int operand) =>
            column.Operands[Math.Min(operand, column.Operands.Length - 1)].Slot;
    }

    /// <summary>Merges the instructions that preprocess adjacent numbers alike.</summary>
    public static IEnumerable<Instruction> Vectorize(IReadOnlyList<Instruction> scalars)
    {
        for (var start = 0; start < scalars.Count; )
        {
            var count = 1;
            while (
                start + count < scalars.Count
                && scalars[start].IsContinuedBy(scalars[start + count], count)
            )
                count++;
            if (count < Vector<double>.Count)
                count = 1;
            yield return scalars[start] with
            {
                Count = count,
            };
            start += count;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Run(ReadOnlySpan<Instruction> instructions, Span<double> row)
    {
        foreach (ref readonly var next in instructions)
        {
            if (next.Count > 1)
            {
                next.RunVectors(row);
                continue;
            }

            var a = row[next.First];
            var b = row[next.Second];
            var result = next.Operation switch
            {
                Operation.Add => a + b,
                Operation.Subtract => a - b,
                Operation.Multiply => a * b,
                Operation.Divide => a / b,
                Operation.Min => Math.Min(a, b),
                Operation.Max => Math.Max(a, b),
                Operation.Exp => Math.Exp(a),
                Operation.Sigmoid => RationalSigmoid.Of((float)a),
                Operation.ToSingle => a,
                Operation.IsNaN => double.IsNaN(a) ? 1 : 0,
                Operation.Greater => a > b ? 1 : 0,
                Operation.GreaterOrEqual => a >= b ? 1 : 0,
                Operation.Select => a != 0 ? b : row[next.Third],
                Operation.AddIntegers => Store(Load(a) + Load(b)),
                Operation.SubtractIntegers => Store(Load(a) - Load(b)),
                Operation.MultiplyIntegers => Store(Load(a) * Load(b)),
                Operation.DivideIntegers => Store(Load(a) / Load(b)),
                Operation.Modulo => Store(Wrap(Load(a) % Load(b), Load(b))),
                Operation.EqualIntegers => Load(a) == Load(b) ? 1 : 0,
                Operation.WrapIndex => Store(Wrap(Load(a), Load(b))),
                Operation.IntegerToDouble => next.IsSingle ? (float)Load(a) : (double)Load(a),
                _ => next.Table!.TryGetValue(Load(a), out var entry) ? entry : b,
            };
            row[next.Target] = next.IsSingle ? (float)result : result;
        }
    }

    private static long Load(double slot) => BitConverter.DoubleToInt64Bits(slot);

    private static double Store(long value) => BitConverter.Int64BitsToDouble(value);

    private static long Wrap(long index, long length) => index < 0 ? index + length : index;

    private bool IsContinuedBy(Instruction other, int distance) =>
        Operation
            is Operation.Subtract
                or Operation.Divide
                or Operation.IsNaN
                or Operation.Select
                or Operation.ToSingle
        && Math.Max(other.First, Math.Max(other.Second, other.Third)) < Target
        && other
            == this with
            {
                Target = Target + distance,
                First = First + distance,
                Second = Second + distance,
                Third = Third + distance,
            };

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void RunVectors(Span<double> row)
    {
        ref var first = ref row.Slice(First, Count)[0];
        ref var second = ref row.Slice(Second, Count)[0];
        ref var third = ref row.Slice(Third, Count)[0];
        ref var target = ref row.Slice(Target, Count)[0];
        for (var done = 0; done < Count; done += Vector<double>.Count)
        {
            // The last vector overlaps the one before it.
            var offset = (nuint)Math.Min(done, Count - Vector<double>.Count);
            var a = Vector.LoadUnsafe(ref first, offset);
            var b = Vector.LoadUnsafe(ref second, offset);
            var result = Operation switch
            {
                Operation.Subtract => a - b,
                Operation.Divide => a / b,
                Operation.IsNaN => Vector.IsNaN(a) & Vector<double>.One,
                Operation.Select => Vector.ConditionalSelect(
                    Vector.IsZero(a),
                    Vector.LoadUnsafe(ref third, offset),
                    b
                ),
                _ => a,
            };
            if (IsSingle)
                result = Vector.WidenLower(Vector.Narrow(result, result));
            result.StoreUnsafe(ref target, offset);
        }
    }
}
