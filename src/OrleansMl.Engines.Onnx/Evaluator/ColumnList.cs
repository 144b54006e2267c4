namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>Creates a graph's columns, each after its operands.</summary>
internal sealed class ColumnList
{
    public const int MaxColumns = 1 << 18;

    private readonly List<Column> _columns = [];

    public IReadOnlyList<Column> All => _columns;

    public Column Constant(double value) => Add(new(Operation.Constant, []) { Value = value });

    public Column Integer(long value) => Constant(BitConverter.Int64BitsToDouble(value));

    public Column Compute(Operation operation, params Column[] operands) =>
        Add(new(operation, operands));

    public Column ComputeSingle(Operation operation, params Column[] operands) =>
        Add(new(operation, operands) { IsSingle = true });

    public Column Lookup(Column key, Dictionary<long, double> table, Column otherwise) =>
        Add(new(Operation.Lookup, [key, otherwise]) { Table = table });

    /// <summary>Returns one column of a one-hot encoding.</summary>
    public Column Indicator(Column index, long value) =>
        Compute(Operation.EqualIntegers, index, Integer(value));

    public Column[] Scores(Layer layer, Column[] inputs, int count) =>
        [
            Add(new(Operation.Score, inputs) { Layer = layer }),
            .. Enumerable.Range(1, count - 1).Select(_ => Compute(Operation.Score)),
        ];

    private Column Add(Column column)
    {
        if (_columns.Count == MaxColumns)
            throw new NotSupportedException($"more than {MaxColumns:N0} values per row");
        _columns.Add(column);
        return column;
    }
}
