using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Expressions;

/// <summary>A SQL expression over the columns of a row.</summary>
/// <param name="Name">Its name in errors.</param>
/// <param name="Sql">Its text, or a column's name.</param>
/// <param name="Kind">The kind of its result.</param>
public sealed record RowExpression(string Name, string Sql, ColumnKind Kind)
{
    /// <summary>Whether it is the program's WHERE condition: for a row that does not satisfy it, the other expressions are missing and cannot fail.</summary>
    public bool IsFilter { get; init; }
}
