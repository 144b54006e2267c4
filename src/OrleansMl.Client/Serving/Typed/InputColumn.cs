using System.Buffers;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using static System.FormattableString;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>Builds one input tensor from rows.</summary>
internal abstract class InputColumn<TRow>
{
    /// <param name="notes">Receives the rows' caveats. Without it, no missing value is imputed, since the caller would not learn of it.</param>
    public abstract InferenceTensor Make(TRow[] rows, RowNotes? notes);
}

/// <summary>Builds one input tensor from rows.</summary>
/// <param name="property">The property from which the tensor's values are read.</param>
/// <param name="get">A function that reads the property from a row.</param>
internal sealed class InputColumn<TRow, TValue>(
    TypedProperty property,
    Func<TRow, TValue> get,
    TensorSignature tensor
) : InputColumn<TRow>
{
    private readonly TensorValue<TValue> _value = (TensorValue<TValue>)property.Value;
    private readonly string _place = property.Place;

    public override InferenceTensor Make(TRow[] rows, RowNotes? notes)
    {
        var buffer = new ArrayBufferWriter<byte>();
        long[]? row = null;
        for (var i = 0; i < rows.Length; i++)
        {
            var value = get(rows[i])
                ?? throw new InvalidInputException(Invariant($"{_place} of row {i} is null."));
            var mine = RowShape.Of(
                tensor,
                property.Shape,
                _value.Dimensions(value),
                _value.Count(value),
                Invariant($"{_place} of row {i}")
            );
            if (row is not null && !row.AsSpan().SequenceEqual(mine))
                throw new InvalidInputException(
                    Invariant(
                        $"{_place} of row {i} has the shape [{string.Join(',', mine)}], but the preceding rows have [{string.Join(',', row)}]. All rows in a call must have the same shape."
                    )
                );
            row = mine;
            _value.Write(value, buffer);
        }
        return TensorData.Make(
            tensor.Name,
            tensor.Datatype,
            buffer.WrittenMemory,
            // A scalar tensor holds a single row.
            tensor.Shape.Count == 0
                ? []
                : [rows.Length, .. row!]
        );
    }
}
