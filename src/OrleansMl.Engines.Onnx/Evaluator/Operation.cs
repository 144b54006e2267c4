namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>How a <see cref="Column"/> gets its value.</summary>
internal enum Operation : byte
{
    Constant,
    Input,

    /// <summary>An output of a <see cref="Layer"/>.</summary>
    Score,
    Add,
    Subtract,
    Multiply,
    Divide,
    Min,
    Max,
    Exp,
    Sigmoid,
    ToSingle,
    IsNaN,
    Greater,
    GreaterOrEqual,

    /// <summary>The second operand if the first is true, and otherwise the third.</summary>
    Select,
    AddIntegers,
    SubtractIntegers,
    MultiplyIntegers,
    DivideIntegers,
    Modulo,
    EqualIntegers,

    /// <summary>Adds a length to a negative index, which counts from the end.</summary>
    WrapIndex,
    IntegerToDouble,

    /// <summary>The entry of <see cref="Column.Table"/> for the first operand, or the second operand if there is none.</summary>
    Lookup,
}
