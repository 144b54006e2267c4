namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>A category that occurs in the scored rows but was not seen in training.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UnseenCategory")]
public sealed record UnseenCategory
{
    /// <summary>The category's column.</summary>
    [Id(0)]
    public required string Column { get; init; }

    /// <summary>The value.</summary>
    [Id(1)]
    public required string Value { get; init; }

    /// <summary>The number of rows with this value.</summary>
    [Id(2)]
    public required long Rows { get; init; }

    /// <summary>
    /// Formats the category, its column and its row count as text, such as <c>training never saw 'Z9' in 'code' (3 rows)</c>.
    /// </summary>
    public override string ToString() =>
        $"training never saw '{Value}' in '{Column}' ({Rows:N0} {(Rows == 1 ? "row" : "rows")})";
}
