namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>
/// A column whose missing values were imputed for scoring. The column was complete in the training data, so the model cannot handle
/// missing values in it.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.ImputedColumn")]
public sealed record ImputedColumn
{
    /// <summary>The column's name.</summary>
    [Id(0)]
    public required string Column { get; init; }

    /// <summary>The value that the model received in place of each missing value.</summary>
    [Id(1)]
    public required string Value { get; init; }

    /// <summary>The number of rows in which the column's value was missing.</summary>
    [Id(2)]
    public required long Rows { get; init; }

    /// <summary>Formats the column, the imputed value and the row count as text, such as <c>'weight' with '2.4' (3 rows)</c>.</summary>
    public override string ToString() =>
        $"'{Column}' with '{Value}' ({Rows:N0} {(Rows == 1 ? "row" : "rows")})";
}
