using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Silo.Tests.Features;

/// <summary>Random rows with missing values, zeros, halves and calendar boundaries, as batches and as SQL for DuckDB.</summary>
internal sealed class ExpressionTable
{
    public const int Rows = 16;

    private static readonly string[] Times =
    [
        "2025-03-01 12:00:00",
        "2025-03-01 00:00:00",
        "2024-02-29 09:30:00",
        "2024-12-30 23:59:59.999999",
        "2021-01-03 00:00:00.25",
        "1969-12-31 23:30:00.5",
        "2000-01-01 00:00:00",
        "2025-01-31 15:00:00",
    ];

    private readonly Random _random;
    private readonly List<string[]> _literals = [];

    public ExpressionTable(Random random)
    {
        _random = random;
        Add("n", ColumnKind.Integer, "BIGINT", () => $"{random.Next(-150, 151)}");
        Add("m", ColumnKind.Integer, "BIGINT", () => $"{random.Next(-3, 4)}");
        Add("x", ColumnKind.Number, "DOUBLE", () => Invariant(random.Next(-12, 13) / 4.0));
        Add("net weight", ColumnKind.Number, "DOUBLE", () => Invariant(random.NextDouble() * 100));
        Add("flag", ColumnKind.Boolean, "BOOLEAN", () => Pick("true", "false"));
        Add("city", ColumnKind.Text, "VARCHAR", () =>
            Pick("Oslo", "oslo", "Évian", "Straße", " Köln ", "a%", "😀l", "yes", "2.5", "")
        );
        Add("zip", ColumnKind.Text, "VARCHAR", () => Pick("01067", "10115", "80331", "7"));
        Add("ordered", ColumnKind.Date, "TIMESTAMP", Timestamp);
        Add("delivered", ColumnKind.Date, "TIMESTAMP", Timestamp);
        Add("day", ColumnKind.Date, "DATE", () => Timestamp()[..10]);
        Add("born", ColumnKind.Date, "DATE", () => Timestamp()[..10]);
    }

    public List<DatasetColumn> Columns { get; } = [];

    public List<ColumnBatch> Values { get; } = [];

    public string CreateSql =>
        $"CREATE OR REPLACE TABLE t AS SELECT * FROM (VALUES {string.Join(", ", Enumerable.Range(0, Rows).Select(row => $"({Describe(row)})"))}) v({string.Join(", ", Columns.Select(column => $"\"{column.Name}\""))})";

    public string Describe(int row) => string.Join(", ", _literals.Select(column => column[row]));

    private static string Invariant(double value) =>
        value.ToString("R", CultureInfo.InvariantCulture);

    private static long Microseconds(string text) =>
        DatasetDates.Of(DateTime.Parse(text, CultureInfo.InvariantCulture));

    private string Pick(params string[] options) => options[_random.Next(options.Length)];

    private string Timestamp() =>
        _random.Next(2) == 0
            ? Pick(Times)
            : DatasetDates.Format(_random.NextInt64(-300_000_000, 1_900_000_000) * 1_000_000);

    private void Add(string name, ColumnKind kind, string type, Func<string> next)
    {
        var batch = ColumnBatch.Of(kind, Rows);
        var literals = new string[Rows];
        for (var row = 0; row < Rows; row++)
        {
            var text = _random.Next(8) == 0 ? null : next();
            literals[row] = text is null ? $"NULL::{type}" : $"'{text}'::{type}";
            if (text is null)
                batch.SetMissing(row);
            else if (kind is ColumnKind.Text)
                batch.Texts![row] = text;
            else if (kind is ColumnKind.Number)
                batch.Numbers![row] = double.Parse(text, CultureInfo.InvariantCulture);
            else if (kind is ColumnKind.Boolean)
                batch.Booleans![row] = bool.Parse(text);
            else
                batch.Integers![row] =
                    kind is ColumnKind.Date
                        ? Microseconds(text)
                        : long.Parse(text, CultureInfo.InvariantCulture);
        }

        Columns.Add(new DatasetColumn { Name = name, Kind = kind });
        Values.Add(batch);
        _literals.Add(literals);
    }
}
