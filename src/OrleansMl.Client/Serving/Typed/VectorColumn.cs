using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using static System.FormattableString;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>Builds an input of fixed size from vectors of any number type.</summary>
internal sealed class VectorColumn<TRow>(TensorSignature input, RowMember member)
    : InputColumn<TRow>
{
    public override InferenceTensor Make(TRow[] rows, RowNotes? notes)
    {
        var length = (int)TensorData.Elements(input.Shape.Skip(1));
        var values = new double[checked(rows.Length * length)];
        for (var row = 0; row < rows.Length; row++)
        {
            var vector = Cells.ToVector(
                member.Get(rows[row]!)
                    ?? throw new InvalidInputException(
                        Invariant($"{member.Place} of row {row} is null.")
                    )
            );
            if (vector.Length != length)
                throw new InvalidInputException(
                    Invariant(
                        $"{member.Place} of row {row} has {vector.Length} elements, but the input {ModelText.Of(input)} takes {length}."
                    )
                );
            vector.CopyTo(values, row * length);
        }

        return TensorData.Make(
            input.Name,
            input.Datatype,
            NumberTensor.Convert<double>(values, input),
            [rows.Length, .. input.Shape.Skip(1)]
        );
    }
}
