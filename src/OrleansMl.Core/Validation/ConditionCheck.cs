using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Expressions;

namespace OrleansMl.Core.Validation;

/// <summary>Type-checks the SQL conditions of a dataset's expectations without reading rows.</summary>
public static class ConditionCheck
{
    /// <summary>Rejects conditions that do not fit the columns, and reports all of them at once.</summary>
    /// <exception cref="InvalidInputException">A condition is invalid.</exception>
    public static void Require(
        DataExpectations expected,
        IReadOnlyList<DatasetColumn> schema,
        IRowExpressions sql
    )
    {
        ArgumentNullException.ThrowIfNull(expected);
        ArgumentNullException.ThrowIfNull(sql);

        List<string> errors = [];
        foreach (var condition in expected.Conditions)
        {
            try
            {
                sql.Prepare(schema, [new RowExpression(condition, condition, ColumnKind.Boolean)])
                    .Dispose();
            }
            catch (InvalidInputException error)
            {
                errors.Add(error.Message);
            }
        }

        if (errors.Count > 0)
            throw new InvalidInputException(
                $"The dataset's expectations contain invalid conditions. {string.Join(' ', errors)}"
            );
    }
}
