using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Features;

/// <summary>A feature's definition in a feature view document.</summary>
public sealed record FeatureDocument
{
    /// <summary>The feature's name.</summary>
    [Key("The feature's name.")]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public required string Name { get; init; }

    /// <summary>The source column or SQL expression.</summary>
    [Key(
        "A column, or a SQL expression over the row's columns.",
        Unset = "the column with the feature's name"
    )]
    [Text("a column name or a SQL expression", 2_000)]
    public string Value
    {
        get => field ?? Name;
        init;
    }

    /// <summary>The type of an expression's result; null: it is inferred.</summary>
    [Key(
        "The type of an expression's result.",
        Unset = "number, unless the expression returns text or a date"
    )]
    [Words("number", "integer", "boolean", "text", "date")]
    public string? Type { get; init; }

    /// <summary>The aggregation.</summary>
    [Key(
        "How the rows of one entity are aggregated. The aggregation 'last' takes the value from the newest row, and 'history' lists the values with their times.",
        Name = "aggregation"
    )]
    public FeatureAggregation Take { get; init; }

    /// <summary>The length of the window.</summary>
    [Key(
        "The length of the window, such as 1h or 7d.",
        Name = "window",
        Unset = "all earlier rows"
    )]
    [Form(typeof(DurationRule))]
    public TimeSpan? Over { get; init; }

    /// <summary>The distance between the end of the window and the time of the read.</summary>
    [Key(
        "Shifts the aggregation window into the past. With a gap of 1d, the window ends one day before the lookup time. Use a gap to allow for labels that arrive late.",
        Unset = "the view's gap"
    )]
    [Form(typeof(DurationRule))]
    public TimeSpan? Gap { get; init; }
}
