using System.Net;
using OrleansMl.Client;
using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using static System.FormattableString;

namespace OrleansMl.Testing;

/// <summary>Rejects the classes and values that a model which was trained on the class rejects, with the same types of exception.</summary>
internal sealed class TypedRowCheck
{
    /// <exception cref="InvalidInputException">No model can predict such a label.</exception>
    public TypedRowCheck(Type row, Type label, IReadOnlyList<RowMember> ignored)
    {
        if (
            RowMember.KindOf(Nullable.GetUnderlyingType(label) ?? label)
            is null
                or ColumnKind.Vector
                or ColumnKind.Date
        )
            throw new InvalidInputException(
                $"The label has the type {label.Name}: expected a bool, enum, string or number."
            );
        if (RowType.FlatMembersOf(row).Count == 0)
            throw new InvalidInputException(
                $"{row.Name} has no public property that can be an input."
            );

        // A computed property may read the label, and then a model never calls it.
        Inputs =
        [
            .. RowType
                .FlatMembersOf(row)
                .Where(member =>
                    member is { Kind: not null, ExcludedBy: null }
                    && !EntityConventions.IsKey(member)
                    && !member.Path.Any(step =>
                        step.IsComputed || ignored.Any(other => other.Name == step.Name)
                    )
                ),
        ];
    }

    private List<RowMember> Inputs { get; }

    public void Check(object? row, int index)
    {
        if (row is null)
            throw new InvalidInputException(Invariant($"Row {index} is null."));

        foreach (var member in Inputs)
        {
            var value = member.Get(row);
            var isValid = member.Kind switch
            {
                ColumnKind.Vector => Array.TrueForAll(ReadVector(member, value, index), number =>
                    float.IsFinite((float)number)
                ),

                // A model's inputs are 32-bit numbers.
                ColumnKind.Number => value is null
                    || !float.IsInfinity((float)Cells.ToNumber(value)),
                _ => true,
            };
            if (!isValid)
                throw new OrleansMlException(
                    HttpStatusCode.BadRequest,
                    OrleansMlErrorCodes.InvalidInput,
                    Invariant(
                        $"{member.Place} of row {index} is not finite, or outside the range of a float."
                    )
                );
        }
    }

    /// <summary>Returns the single values of a checked row as text. They include the label, which a fake does not know.</summary>
    public Dictionary<string, string?> ReadInputs(object row) =>
        Inputs
            .Where(member => member.Kind is not ColumnKind.Vector)
            .ToDictionary(
                member => member.Name,
                member => member.Get(row) is { } value ? Cells.ToCategory(value) : null
            );

    private static double[] ReadVector(RowMember member, object? value, int index)
    {
        var vector = Cells.ToVector(
            value
                ?? throw new InvalidInputException(
                    Invariant($"{member.Place} of row {index} is null.")
                )
        );
        return member.VectorLength == 0 || member.VectorLength == vector.Length
            ? vector
            : throw new InvalidInputException(
                Invariant(
                    $"{member.Place} of row {index} has {vector.Length} elements, but its [VectorType] has {member.VectorLength}."
                )
            );
    }
}
