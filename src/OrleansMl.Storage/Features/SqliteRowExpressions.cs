using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Storage.Features.Syntax;
using OrleansMl.Storage.Features.Translation;
using static System.FormattableString;

namespace OrleansMl.Storage.Features;

/// <summary>Type-checks SQL expressions and translates them for SQLite, with the meaning that they have in DuckDB.</summary>
internal sealed class SqliteRowExpressions : IRowExpressions
{
    public IRowProgram Prepare(
        IReadOnlyList<DatasetColumn> columns,
        IReadOnlyList<RowExpression> expressions
    )
    {
        var translator = new Translator(columns);
        List<(RowExpression Source, TypedSql Sql)> translated =
        [
            .. expressions.Select(each =>
                (each, Named(each.Name, () => Translate(translator, each)))
            ),
        ];

        try
        {
            return new SqliteRowProgram(columns, translated);
        }
        catch (SqlExpressionException error)
        {
            // SQLite does not say which expression it rejects.
            foreach (var one in translated)
                Named(one.Source.Name, () => new SqliteRowProgram(columns, [one])).Dispose();
            throw new InvalidInputException(
                Invariant(
                    $"The {expressions.Count:N0} expressions cannot be computed together: {error.Message}. Use fewer of them."
                ),
                error
            );
        }
    }

    public ColumnKind InferKind(IReadOnlyList<DatasetColumn> columns, string name, string sql) =>
        Named(name, () => Results.KindOf(new Translator(columns).Translate(sql, isText: false)));

    private static TypedSql Translate(Translator translator, RowExpression expression) =>
        Results.Convert(
            translator.Translate(expression.Sql, isText: expression.Kind is ColumnKind.Text),
            expression.Kind
        );

    private static T Named<T>(string name, Func<T> translate)
    {
        try
        {
            return translate();
        }
        catch (SqlExpressionException error)
        {
            throw new InvalidInputException(
                $"The SQL expression '{name}' is invalid: {error.Message}.",
                error
            );
        }
    }
}
