using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Validation;

/// <summary>The expectations for one column.</summary>
public sealed record ColumnExpectation
{
    /// <summary>The expected column type.</summary>
    [Key("The expected data type of the column.", Unset = "the same as in earlier rows")]
    public ColumnKind? Kind { get; init; }

    /// <summary>The maximum fraction of missing values.</summary>
    [Key("The largest allowed fraction of missing values.", Unset = "the same as in earlier rows")]
    [Range(0, 1)]
    public double? Missing { get; init; }

    /// <summary>The minimum value.</summary>
    [Key("The smallest allowed value.", Name = "min", Unset = "the same as in earlier rows")]
    [Range(-1e15, 1e15)]
    public double? Least { get; init; }

    /// <summary>The maximum value.</summary>
    [Key("The largest allowed value.", Name = "max", Unset = "the same as in earlier rows")]
    [Range(-1e15, 1e15)]
    public double? Most { get; init; }

    /// <summary>The allowed values.</summary>
    [Key("The allowed values.", Unset = "the same as in earlier rows")]
    [Text("a value", 256)]
    [Count(1, 1_000)]
    public IReadOnlyList<string> Values { get; init; } = [];

    /// <summary>Whether values must be unique.</summary>
    [Key(
        "Require the column's values to be unique. Appended rows are also checked against the existing rows."
    )]
    public bool Unique { get; init; }

    /// <summary>Whether a single violating row blocks the data.</summary>
    [Key(
        "If true, the data is blocked as soon as one row violates 'min', 'max', 'values' or 'missing'. If false, rare violations that could be sampling noise cause only a warning."
    )]
    public bool Strict { get; init; }

    /// <summary>Whether to ignore distribution drift.</summary>
    [Key(
        "Do not compare the column's distribution with the earlier rows. Explicit bounds still apply.",
        Name = "ignore_drift"
    )]
    public bool Moves { get; init; }

    /// <summary>Explains why these expectations cannot apply to a column; null when they can.</summary>
    public string? FindMismatch(DatasetColumn column)
    {
        ArgumentNullException.ThrowIfNull(column);
        var kind = Documents.Declarations.Write($"{column.Kind}");
        if (
            (Least ?? Most) is not null
            && column.Kind is ColumnKind.Text or ColumnKind.Date or ColumnKind.ImageFile
        )
            return $"min and max apply to numbers, but '{column.Name}' is of kind {kind}; use a condition instead";
        if ((Unique || Values.Count > 0) && column.Shape.Count > 0)
            return $"values and unique apply to single values, but '{column.Name}' is of kind {kind}";
        return Least > Most ? $"'{column.Name}' has min {Least} above max {Most}" : null;
    }
}
