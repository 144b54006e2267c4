using System.Globalization;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Tasks.Recommendations;

/// <summary>The rows that show a user's interest in an item.</summary>
public sealed record InterestCondition
{
    [Key("The column that the condition reads, such as a rating, a quantity or the type of event.")]
    [Text(ConfigTexts.Column, ConfigTexts.ColumnLength)]
    public required string Column { get; init; }

    [Key("The lowest number that counts as interest.", Unset = "'values' decides")]
    [Range(-1e15, 1e15)]
    public double? Min { get; init; }

    [Key("The values that count as interest, such as [cart, purchase].", Unset = "'min' decides")]
    [Count(1, 100)]
    [Text("a value", 1_000)]
    public IReadOnlyList<string> Values { get; init; } = [];

    /// <summary>Returns whether a row meets the condition. A missing value does not.</summary>
    public bool IsMet(ColumnBatch values, int row)
    {
        ArgumentNullException.ThrowIfNull(values);
        return Min is { } min
            ? values.NumberAt(row) >= min
            : CategoryText.Of(null, values, row) is { } value && Values.Contains(value);
    }

    public override string ToString() =>
        Min is { } min
            ? string.Create(CultureInfo.InvariantCulture, $"{Column} >= {min}")
            : $"{Column} in [{string.Join(", ", Values.Order(StringComparer.Ordinal))}]";
}
