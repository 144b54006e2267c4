namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>A row that a model could not score.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UnansweredRow")]
public sealed record UnansweredRow
{
    /// <summary>The row's number in the dataset version, from 1.</summary>
    [Id(0)]
    public required long Row { get; init; }

    /// <summary>
    /// The line of the source file on which the row starts, counted from 1. Null if the line is unknown.
    /// </summary>
    [Id(1)]
    public long? Line { get; init; }

    /// <summary>The column with the invalid value, or an empty string if the model itself rejected the row.</summary>
    [Id(2)]
    public string Column { get; init; } = "";

    /// <summary>The reason why the row could not be scored, such as <c>'weight' has no value</c>. The text has no final period.</summary>
    [Id(3)]
    public required string Reason { get; init; }

    /// <summary>The name of the source file, or null if <see cref="Line"/> is null.</summary>
    [Id(4)]
    public string? File { get; init; }

    /// <summary>
    /// Formats the row's location and the reason for its failure as text, such as <c>rows.csv, line 4: 'weight' has no value</c>.
    /// </summary>
    public override string ToString() =>
        $"{(File is null ? "" : $"{File}, ")}{(Line is { } line ? $"line {line}" : $"row {Row}")}: {Reason}";
}
