using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Normalization;
using OrleansMl.Core.Validation;
using OrleansMl.Data.Datasets.Tables.Cells;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Brings a file's numbers into the unit of the rows that they must match: those of the dataset, or of a model's training.</summary>
/// <param name="reference">The column in those rows.</param>
/// <param name="referenceName">What errors call those rows.</param>
internal sealed class ExpectedUnit(TextTable table, DatasetColumn reference, string referenceName)
{
    /// <summary>Whether the file's format cannot carry a unit, so that the lack of one says nothing about the scale.</summary>
    public bool IsTyped { get; init; }

    /// <exception cref="InvalidInputException">The numbers cannot be converted, or their scale is unknown.</exception>
    public ColumnReading Apply(ColumnReading reading, int column)
    {
        if (
            reading.Kind is not (ColumnKind.Number or ColumnKind.Integer)
            || reference.Kind is not (ColumnKind.Number or ColumnKind.Integer)
        )
            return reading;

        var name = reference.Name;
        var expected = reference.Unit;
        var unit = reading.Sign ?? reading.Unit;
        var option = reading.IsInherited
            ? $", or set 'column {name}=number' if they are on the same scale already"
            : "";
        if (unit is null)
            return
                IsTyped
                || reading.IsDeclared
                || expected is null
                || !UnitConversion.MayBeUnscaled(expected, table.GetEvidence(column).Largest)
                ? reading
                : throw CreateError($"Write the values with their unit{option}");

        // A stray cell is converted or rejected by itself.
        if (
            table.GetEvidence(column) is { Measured: > 0 } evidence
            && evidence.Measured * 2 < evidence.Values
            && !reading.IsDeclared
        )
            return reading with
            {
                Kind =
                    reading.IsInherited
                    && expected is not null
                    && !UnitConversion.AreSame(unit, expected)
                        ? ColumnKind.Number
                        : reading.Kind,
                Unit = expected ?? (ColumnHeaders.NamesUnit(name, unit) ? unit : null),
            };

        // An amount may omit its currency.
        if (expected is null)
            return
                reading.IsDeclared
                || (
                    reading.Sign is not (null or NumberText.Percent)
                    && !ColumnHeaders.NamesOtherCurrency(name, unit)
                )
                || ColumnHeaders.NamesUnit(name, unit)
                ? reading
                : throw CreateError(
                    $"Write the values on the same scale and without the unit{option}"
                );

        if (UnitConversion.AreSame(unit, expected))
            return reading;
        return UnitConversion.Convert(1, unit, expected) is null
            ? throw CreateError(
                $"There is no fixed factor between the two, so convert the values to {expected}"
            )
            : reading with
            {
                Kind = reading.IsInherited ? ColumnKind.Number : reading.Kind,
                Unit = expected,
                Note = $"converted from {unit} to {expected}",
            };

        Exception CreateError(string remedy) =>
            new TableAmbiguityErrors(table.IsWhole).CreateError(
                $"The {RecordedUnits.Describe(name, unit ?? "", expected ?? "", referenceName)}. {remedy}."
            );
    }
}
