using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>Writes labels and keys in the form that the cluster has stored them in.</summary>
internal static class OutcomeReports
{
    public static OutcomeReport Of(object actual, bool isNumber) =>
        new()
        {
            Label = isNumber ? null : Cells.ToCategory(actual),
            Actual = isNumber ? Cells.ToNumber(actual) : null,
        };

    /// <exception cref="InvalidInputException">The key is empty, or no single value.</exception>
    public static string FormatKey(object key)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (RowMember.KindOf(key.GetType()) is null or ColumnKind.Vector)
            throw new InvalidInputException(
                $"Expected the value of the Key property, such as an order number, got a {key.GetType().Name}."
            );

        return Cells.ToCategory(key) is [_, ..] text
            ? text
            : throw new InvalidInputException(
                "Expected the value of the Key property, got an empty string."
            );
    }
}
