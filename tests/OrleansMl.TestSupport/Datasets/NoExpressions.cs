using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Expressions;

namespace OrleansMl.TestSupport.Datasets;

/// <summary>For tests whose expectations have no SQL conditions.</summary>
public sealed class NoExpressions : IRowExpressions
{
    public IRowProgram Prepare(
        IReadOnlyList<DatasetColumn> columns,
        IReadOnlyList<RowExpression> expressions
    ) => throw Unexpected();

    public ColumnKind InferKind(IReadOnlyList<DatasetColumn> columns, string name, string sql) =>
        throw Unexpected();

    private static InvalidOperationException Unexpected() => new("This test has no SQL engine.");
}
