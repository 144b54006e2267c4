using DuckDB.NET.Data;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Storage;

namespace OrleansMl.Silo.Tests.Features;

public sealed class SqlExpressionPropertyTests : IDisposable
{
    private const int Wanted = 10_000;
    private const int PerQuery = 10;
    private const int QueriesPerTable = 20;

    private readonly DuckDBConnection _duck = new("Data Source=:memory:");
    private readonly ServiceProvider _services = new ServiceCollection()
        .AddOrleansMlStorage(
            new StorageOptions { Database = { ConnectionString = "Data Source=never-opened.db" } }
        )
        .BuildServiceProvider();

    public void Dispose()
    {
        _duck.Dispose();
        _services.Dispose();
    }

    [Fact]
    public void DuckDB_agrees_on_10_000_distinct_generated_expressions()
    {
        _duck.Open();
        // The optimizer takes most of the time of such small queries.
        Execute("SET threads = 1; PRAGMA disable_optimizer");
        var random = new Random(30);
        var generator = new ExpressionGenerator(random);
        HashSet<string> seen = [];
        List<string> differences = [];
        var compared = 0;

        while (compared < Wanted && seen.Count < 2 * Wanted)
        {
            var table = new ExpressionTable(random);
            Execute(table.CreateSql);
            for (var query = 0; query < QueriesPerTable; query++)
            {
                var type = ExpressionGenerator.Types[random.Next(ExpressionGenerator.Types.Count)];
                var batch = Enumerable
                    .Range(0, PerQuery)
                    .Select(_ => generator.Generate(type, 4))
                    .Where(seen.Add);
                foreach (var (sql, expected) in Reference(type, [.. batch]))
                {
                    compared++;
                    if (Difference(table, type, sql, expected) is { } difference)
                        differences.Add($"{sql}: {difference}");
                }
            }
        }

        Assert.True(
            differences.Count == 0,
            $"{differences.Count} of {compared} differ:\n{string.Join('\n', differences.OrderBy(text => text.Length).Take(30))}"
        );
        Assert.InRange(compared, Wanted, int.MaxValue);
        // DuckDB fails some expressions, for example on a cast of infinity. They must stay the exception.
        Assert.InRange(compared, seen.Count * 0.95, seen.Count);
    }

    private static (ColumnKind Kind, string Sql) ResultOf(string type, string sql) =>
        type switch
        {
            "int" => (ColumnKind.Integer, $"({sql})::BIGINT"),
            "bool" => (ColumnKind.Boolean, sql),
            "text" => (ColumnKind.Text, sql),
            "time" or "date" => (ColumnKind.Date, $"epoch_us({sql})"),
            "span" => (ColumnKind.Number, $"epoch({sql}) / 86400"),
            _ => (ColumnKind.Number, $"({sql})::DOUBLE"),
        };

    private static object? ValueAt(ColumnBatch values, int row) =>
        values switch
        {
            { Missing: { } missing } when missing[row] => null,
            { Numbers: { } numbers } => numbers[row],
            { Integers: { } integers } => integers[row],
            { Booleans: { } flags } => flags[row],
            _ => values.Texts![row],
        };

    private static bool Agree(object? expected, object? actual) =>
        (expected, actual) switch
        {
            // Datasets store NULL, NaN and infinity as a missing number.
            (null, double number) => double.IsNaN(number),
            (double wanted, double number) when !double.IsFinite(wanted) => double.IsNaN(number),
            (double wanted, double number) => Math.Abs(wanted - number)
                <= 1e-12 * Math.Max(1, Math.Abs(wanted)),
            _ => Equals(expected, actual),
        };

    private string? Difference(
        ExpressionTable table,
        string type,
        string sql,
        List<object?> expected
    )
    {
        try
        {
            using var program = _services
                .GetRequiredService<IRowExpressions>()
                .Prepare(table.Columns, [new RowExpression("e", sql, ResultOf(type, sql).Kind)]);
            var actual = program.Run(table.Values, ExpressionTable.Rows)[0];
            return Enumerable
                .Range(0, ExpressionTable.Rows)
                .Where(row => !Agree(expected[row], ValueAt(actual, row)))
                .Select(row =>
                    $"expected <{expected[row]}>, got <{ValueAt(actual, row)}> for {table.Describe(row)}"
                )
                .FirstOrDefault();
        }
        catch (InvalidInputException error)
        {
            return error.Message;
        }
    }

    /// <summary>DuckDB's values for each expression that it can compute.</summary>
    private List<(string Sql, List<object?> Values)> Reference(string type, string[] batch)
    {
        if (batch.Length == 0)
            return [];

        try
        {
            using var command = _duck.CreateCommand();
            command.CommandText =
                $"SELECT {string.Join(", ", batch.Select(sql => ResultOf(type, sql).Sql))} FROM t";
            using var reader = command.ExecuteReader();

            List<(string Sql, List<object?> Values)> results =
            [
                .. batch.Select(sql => (sql, new List<object?>())),
            ];
            while (reader.Read())
            {
                for (var i = 0; i < batch.Length; i++)
                    results[i].Values.Add(reader.IsDBNull(i) ? null : reader.GetValue(i));
            }
            return results;
        }
        catch (DuckDBException)
        {
            return batch.Length == 1 ? [] : [.. batch.SelectMany(sql => Reference(type, [sql]))];
        }
    }

    private void Execute(string sql)
    {
        using var command = _duck.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }
}
