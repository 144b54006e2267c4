using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Expressions;

/// <summary>Type-checks and runs deterministic SQL expressions over single rows, with DuckDB's semantics. Implemented by OrleansMl.Storage.</summary>
public interface IRowExpressions
{
    /// <summary>Checks expressions against the column types and compiles them.</summary>
    /// <param name="columns">The columns that the expressions may use.</param>
    /// <param name="expressions">The expressions.</param>
    /// <exception cref="Contracts.InvalidInputException">An expression is invalid, reads other rows or is non-deterministic.</exception>
    IRowProgram Prepare(
        IReadOnlyList<DatasetColumn> columns,
        IReadOnlyList<RowExpression> expressions
    );

    /// <summary>Returns the kind of an expression whose type is not declared: text, date, or else number.</summary>
    /// <param name="columns">The columns that the expression may use.</param>
    /// <param name="name">The expression's name in errors.</param>
    /// <param name="sql">The expression.</param>
    /// <exception cref="Contracts.InvalidInputException">The expression is invalid.</exception>
    ColumnKind InferKind(IReadOnlyList<DatasetColumn> columns, string name, string sql);
}
