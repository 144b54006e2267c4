using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>Generates inputs from a graph's own thresholds and categories. Every other row also has missing, infinite or unknown values.</summary>
internal sealed class ProbeRows
{
    public const int Rows = 64;

    private const int ValuesPerSpecialValue = 8;

    /// <summary>More steps than any preprocessing of a number has.</summary>
    private const int MaxSteps = 8;

    private readonly Dictionary<Column, List<double>> _values = [];
    private readonly Random _random = new(0);

    private static ReadOnlySpan<double> SpecialNumbers =>
        [double.NaN, double.NaN, double.PositiveInfinity, double.NegativeInfinity];

    public void AddCategory(Column input, long key) =>
        AddInput(input, BitConverter.Int64BitsToDouble(key));

    public void AddStandardized(Column feature)
    {
        Add(feature, _random.NextDouble());
        Add(feature, -_random.NextDouble());
    }

    /// <summary>Adds the input that gives a feature this value, by undoing the feature's scaling.</summary>
    public void Add(Column feature, double value)
    {
        for (var step = 0; step < MaxSteps && feature.Operation is not Operation.Input; step++)
        {
            double? before = feature.Operation switch
            {
                Operation.Select or Operation.ToSingle => value,
                // An infinite scale turns off an exposure or a constant column, so any input will do.
                Operation.Divide when double.IsInfinity(feature.Operands[1].Value) => null,
                Operation.Divide => value * feature.Operands[1].Value,
                Operation.Subtract => value + feature.Operands[1].Value,
                Operation.IntegerToDouble => BitConverter.Int64BitsToDouble((long)value),
                Operation.SubtractIntegers => BitConverter.Int64BitsToDouble(
                    BitConverter.DoubleToInt64Bits(value) + feature.Operands[1].Integer
                ),
                _ => null,
            };
            if (before is null)
                return;
            value = before.Value;
            feature = feature.Operands[feature.Operation is Operation.Select ? 2 : 0];
        }
        AddInput(feature, value);
    }

    public InferenceTensor Create(TensorSignature input, ColumnTensor tensor)
    {
        List<byte> data = [];
        for (var row = 0; row < Rows; row++)
        {
            foreach (var column in tensor.Columns)
            {
                var isSpecial = row % 2 == 1 && _random.Next(ValuesPerSpecialValue) == 0;
                var value = isSpecial
                    ? NextSpecial(tensor.Type)
                    : NextOrdinary(column, tensor.Type);
                data.AddRange(Encode(value, tensor));
            }
        }
        return new InferenceTensor
        {
            Name = input.Name,
            Datatype = input.Datatype,
            Shape = [Rows, tensor.Columns.Length],
            Data = data.ToArray(),
        };
    }

    private void AddInput(Column input, double value)
    {
        if (!_values.TryGetValue(input, out var values))
        {
            values = [];
            _values[input] = values;
        }
        if (values.Count < Rows)
            values.Add(value);
        else
            values[_random.Next(Rows)] = value;
    }

    private double NextSpecial(DataType type) =>
        type is DataType.Float or DataType.Double
            ? SpecialNumbers[_random.Next(SpecialNumbers.Length)]
            : BitConverter.Int64BitsToDouble(long.MinValue);

    private double NextOrdinary(Column column, DataType type)
    {
        if (_values.TryGetValue(column, out var values))
            return values[_random.Next(values.Count)];
        return type is DataType.String ? NextSpecial(type) : _random.NextDouble();
    }

    private byte[] Encode(double value, ColumnTensor tensor) =>
        tensor.Type switch
        {
            DataType.Float => BitConverter.GetBytes((float)value),
            DataType.Bool => [(byte)_random.Next(2)],
            DataType.String when BitConverter.DoubleToInt64Bits(value) is >= 0 and var id =>
                TensorValues.OfBytes([tensor.Strings![(int)id]]),
            DataType.String => TensorValues.OfTexts("an unknown category"),
            _ => BitConverter.GetBytes(value),
        };
}
