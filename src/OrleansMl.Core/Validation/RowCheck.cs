using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Validation;

/// <summary>Validates new rows against reference rows by profiling both the same way and comparing the results. Not thread-safe.</summary>
public sealed class RowCheck : IDisposable
{
    private readonly DataExpectations _expected;
    private readonly List<CheckedColumn> _columns;
    private readonly List<IRowProgram> _programs = [];
    private readonly IRowExpressions _expressions;

    /// <param name="schema">The reference schema.</param>
    /// <param name="statistics">The column statistics over all reference rows.</param>
    /// <param name="expressions">Runs conditions.</param>
    /// <exception cref="Contracts.InvalidInputException">The expectations name a column that is not in the reference schema.</exception>
    public RowCheck(
        DataExpectations expected,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<ColumnStatistics> statistics,
        IRowExpressions expressions
    )
    {
        ArgumentNullException.ThrowIfNull(expected);
        _expected = expected;
        _expressions = expressions;
        RequireColumns(expected, schema);
        if (expected.Conditions.Count > 0)
            ConditionCheck.Require(expected, schema, expressions);
        _columns =
        [
            .. schema.Zip(statistics, (column, known) =>
                new CheckedColumn(
                    column,
                    known,
                    expected.Columns.GetValueOrDefault(column.Name) ?? new ColumnExpectation()
                )
            ),
        ];
    }

    /// <summary>Rejects expectations that name an unknown column, or that cannot apply to their column.</summary>
    /// <exception cref="Contracts.InvalidInputException">The message names the column.</exception>
    public static void RequireApplicable(
        DataExpectations expected,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        ArgumentNullException.ThrowIfNull(expected);
        ArgumentNullException.ThrowIfNull(schema);
        RequireColumns(expected, schema);
        foreach (var column in schema)
        {
            if (
                expected.Columns.GetValueOrDefault(column.Name)?.FindMismatch(column) is
                { } mismatch
            )
                throw new Contracts.InvalidInputException($"expectations: {mismatch}.");
        }
    }

    /// <param name="rows">The expected row count.</param>
    /// <param name="appendedTo">The existing rows being appended to; null for standalone rows, which may repeat others.</param>
    /// <exception cref="Contracts.InvalidInputException">A condition cannot be evaluated on this schema.</exception>
    public RowCounts Count(
        IReadOnlyList<DatasetColumn> schema,
        long rows,
        RowCounts? appendedTo = null
    )
    {
        IRowProgram? program = null;
        if (_expected.Conditions.Count > 0)
        {
            program = _expressions.Prepare(
                schema,
                [
                    .. _expected.Conditions.Select(condition => new RowExpression(
                        condition,
                        condition,
                        ColumnKind.Boolean
                    )),
                ]
            );
            _programs.Add(program);
        }
        return new RowCounts(
            _columns,
            schema,
            rows,
            program,
            _expected.Conditions.Count,
            appendedTo?.Repeated
        );
    }

    /// <summary>Compares new rows with the reference rows.</summary>
    /// <param name="schema">The schema of the new rows.</param>
    /// <param name="before">The reference rows.</param>
    public DataReport Compare(RowCounts rows, IReadOnlyList<DatasetColumn> schema, RowCounts before)
    {
        var report = new RowComparison(_expected, _columns, rows, before).Compare();
        return report with
        {
            Anomalies =
            [
                .. report.Anomalies,
                .. schema
                    .Where(own => _columns.TrueForAll(column => column.Column.Name != own.Name))
                    .Select(own =>
                        _expected.WithSeverity(
                            new DataAnomaly
                            {
                                Kind = AnomalyKind.NewColumn,
                                Column = own.Name,
                                Text = $"the column '{own.Name}' is new",
                                Blocks = true,
                            }
                        )
                    ),
            ],
        };
    }

    /// <inheritdoc/>
    public void Dispose() => _programs.ForEach(program => program.Dispose());

    private static void RequireColumns(
        DataExpectations expected,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        string[] names = [.. schema.Select(column => column.Name)];
        if (expected.Columns.Keys.Except(names).FirstOrDefault() is { } name)
            throw new Contracts.InvalidInputException(
                $"expectations: column '{name}' was not found{NearestName.Hint(name, names)}"
            );
    }
}
