namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>
/// One value per row, held in a double. A boolean is 0 or 1. An integer, or the ID of a string, occupies the double's bits.
/// </summary>
internal sealed class Column(Operation operation, Column[] operands)
{
    public Operation Operation => operation;

    public Column[] Operands => operands;

    /// <summary>Whether the result is rounded to single precision. For +, −, × and ÷, that equals computing in single precision.</summary>
    public bool IsSingle { get; init; }

    /// <summary>The value of a constant.</summary>
    public double Value { get; init; }

    /// <summary>The value of an integer constant.</summary>
    public long Integer => BitConverter.DoubleToInt64Bits(Value);

    public Dictionary<long, double>? Table { get; init; }

    /// <summary>Set on a layer's first score, whose operands are the layer's inputs. The other scores follow it.</summary>
    public Layer? Layer { get; init; }

    /// <summary>The position of the value in a row, which <see cref="RowProgram"/> assigns.</summary>
    public int Slot { get; set; }

    /// <summary>Returns bounds for an index column.</summary>
    /// <exception cref="NotSupportedException">The graph does not bound it.</exception>
    public (long Min, long Max) FindRange()
    {
        switch (operation, operands)
        {
            case (Operation.Constant, _):
                return (Integer, Integer);
            case (Operation.Lookup, [_, var otherwise]):
                long[] values =
                [
                    otherwise.Integer,
                    .. Table!.Values.Select(BitConverter.DoubleToInt64Bits),
                ];
                return (values.Min(), values.Max());
            case (
                Operation.AddIntegers,
                [{ Operation: Operation.Lookup } index, { Operation: Operation.Constant } offset]
            ):
                var (min, max) = index.FindRange();
                return checked((min + offset.Integer, max + offset.Integer));
            case (Operation.Select, _):
                return FindRangeOfChoices();
            default:
                throw new NotSupportedException("an index of unknown range");
        }
    }

    /// <summary>Bounds a chain of choices between constants, such as ArgMax.</summary>
    private (long Min, long Max) FindRangeOfChoices()
    {
        List<Column> choices = [];
        var rest = this;
        for (; rest.Operation is Operation.Select; rest = rest.Operands[2])
            choices.Add(rest.Operands[1]);
        choices.Add(rest);
        return choices.TrueForAll(choice => choice.Operation is Operation.Constant)
            ? (choices.Min(choice => choice.Integer), choices.Max(choice => choice.Integer))
            : throw new NotSupportedException("an index of unknown range");
    }
}
