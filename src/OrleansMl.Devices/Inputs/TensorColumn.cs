using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Values;

namespace OrleansMl.Devices.Inputs;

/// <summary>A column of numbers, strings or arrays, which the graph preprocesses itself.</summary>
internal sealed class TensorColumn(DeviceInput input)
    : Column(input.Name, input.Tensor!, input.Datatype)
{
    private readonly long[] _shape = [.. input.Shape ?? []];
    private readonly Vocabulary? _categories = input.Values is null
        ? null
        : Vocabulary.Of(input.Values);

    public DeviceInput Input => input;

    public override bool IsOptional => input.Optional;

    /// <summary>The number of elements if each variable dimension is 1.</summary>
    private long Size => _shape.Aggregate(1L, (size, length) => size * Math.Abs(length));

    protected override Cell Encode(object? value) => Read(value);

    /// <summary>Checks a value against the column's shape and type, and encodes it.</summary>
    public Cell Read(object? value)
    {
        if (Type is not TensorElementType.String)
            value = RawValue.Parse(value, input.Boolean == true || Type is TensorElementType.Bool);

        if (value is null && !input.Optional)
            throw RawValue.Mismatch("a value", value);
        if (value is not null && input.Date)
            value = RawValue.ToMicroseconds(value)
                ?? throw RawValue.Mismatch(
                    "a date, or an ISO 8601 string such as 2025-01-31",
                    value
                );

        var (items, given) = RawValue.Flatten(value ?? new object?[Size]);
        var shape = Fit(given, items.Count)
            ?? throw new InvalidInputException(
                $"expected {Describe(_shape)}, got {Describe(given)}."
            );
        return Type is TensorElementType.String
            ? new Cell(shape, default, [.. items.Cast<object?>().Select(ToText)])
            : new Cell(shape, Elements.Pack(items, Type, input.Optional));
    }

    private static string Describe(long[] shape) =>
        shape.Length == 0 ? "a single value" : $"the shape [{string.Join(", ", shape)}]";

    /// <summary>Accepts the declared shape, a flat array, or a shape that differs only in dimensions of 1. A transposed shape does not fit.</summary>
    private long[]? Fit(long[] given, int count)
    {
        if (count == 0)
            return null;
        if (
            given.Length == _shape.Length
            && _shape.Zip(given).All(pair => pair.First < 0 || pair.First == pair.Second)
        )
            return given;

        var (repeats, remainder) = Math.DivRem(count, Size);
        if (remainder != 0 || (repeats > 1 && _shape.Count(length => length < 0) != 1))
            return null;

        var shape = Array.ConvertAll(_shape, length => length < 0 ? repeats : length);
        return
            given.Length <= 1
            || shape.Length == 1
            || given.Where(length => length != 1).SequenceEqual(shape.Where(length => length != 1))
            ? shape
            : null;
    }

    private string ToText(object? item) =>
        item is null or double.NaN or float.NaN && input.Optional
            ? ""
            : Vocabulary.Spell(
                RawValue.ToText(item) ?? throw RawValue.Mismatch("a string", item),
                _categories,
                input.Normalized == true
            );
}
