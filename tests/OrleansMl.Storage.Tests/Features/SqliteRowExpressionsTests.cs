using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Storage.Features;

namespace OrleansMl.Storage.Tests.Features;

/// <summary>What DuckDB cannot check: SQLite's idioms, result types and errors. The silo's tests compare the rest with DuckDB.</summary>
public sealed class SqliteRowExpressionsTests
{
    private static readonly DatasetColumn[] Columns =
    [
        new() { Name = "late", Kind = ColumnKind.Integer },
        new() { Name = "weight (kg)", Kind = ColumnKind.Number },
        new() { Name = "city", Kind = ColumnKind.Text },
        new() { Name = "day", Kind = ColumnKind.Date },
        new() { Name = "end", Kind = ColumnKind.Date },
        new() { Name = "flag", Kind = ColumnKind.Boolean },
        new() { Name = "payload", Kind = ColumnKind.Text },
        new() { Name = "unknown", Kind = ColumnKind.Integer },
        new() { Name = "photo", Kind = ColumnKind.Image },
    ];

    private static readonly ColumnBatch[] Row =
    [
        new() { Integers = [7] },
        new() { Numbers = [2.5] },
        new() { Texts = ["Oslo"] },
        new() { Integers = [DatasetDates.Of(new DateTime(2025, 3, 1))] },
        new() { Integers = [DatasetDates.Of(new DateTime(2025, 3, 11, 12, 0, 0))] },
        new() { Booleans = [true] },
        new() { Texts = ["""{"amount":12.5,"tag":"a"}"""] },
        new() { Integers = [0], Missing = [true] },
        new() { Pixels = [0] },
    ];

    [Theory]
    [InlineData("late / 2", "3.5")]
    [InlineData("julianday(end) - julianday(day)", "10.5")]
    [InlineData("strftime('%s', end) - strftime('%s', day)", "907200")]
    [InlineData("unixepoch(end) - unixepoch(day, '+10 days')", "43200")]
    [InlineData("CAST(strftime('%w', day) AS INTEGER) IN (0, 6)", "1")]
    [InlineData("strftime('%H', end) = '12' AND strftime('%H', end) > 9", "1")]
    [InlineData("CAST(strftime('%s', day) AS INTEGER) * 1000", "1740787200000")]
    [InlineData("CAST(16777217 AS REAL)", "16777217")]
    [InlineData("iif(flag = 1, [weight (kg)], `late`)", "2.5")]
    [InlineData("flag * 2 + (late > 3)", "3")]
    [InlineData("substr(day, 1, 4) - 2000", "25")]
    [InlineData("substr(end, 1, 10) > day AND day LIKE '2025-03%'", "1")]
    [InlineData("day >= '2025-03' AND day < '2026'", "1")]
    [InlineData("date(end) = '2025-03-11' AND time(end) >= '12:00'", "1")]
    [InlineData("max(late, 9) + min(late, 1.5)", "10.5")]
    [InlineData("max(late, unknown) ISNULL AND late IS 7 AND late NOT NULL", "1")]
    [InlineData("city GLOB 'O[^0-9]*'", "1")]
    [InlineData("json_extract(payload, '$.amount') * 2", "25")]
    [InlineData("payload ->> '$.amount' > 12 AND payload ->> '$.tag' = 'a'", "1")]
    [InlineData("ln(late - 7)", null)]
    [InlineData("late / 0", null)]
    public void Expressions_in_SQLites_dialect_keep_their_numeric_result(
        string sql,
        string? expected
    ) => Assert.Equal((ColumnKind.Number, expected), Infer(sql));

    [Theory]
    [InlineData("end - day", ColumnKind.Number, "10.5")]
    [InlineData("(end - day) * 86400", ColumnKind.Number, "907200")]
    [InlineData("end - day <= 10", ColumnKind.Number, "0")]
    [InlineData("end - '2025-03-11'", ColumnKind.Number, "0.5")]
    [InlineData("day + (end - day) / 2", ColumnKind.Date, "2025-03-06 06:00:00")]
    [InlineData("end + 1", ColumnKind.Date, "2025-03-12 12:00:00")]
    [InlineData("date(day, '+1 day')", ColumnKind.Date, "2025-03-02")]
    [InlineData("TIMESTAMPTZ '2025-03-01T12:00:00+02:00'", ColumnKind.Date, "2025-03-01 10:00:00")]
    [InlineData("upper(city) || ' /' || day", ColumnKind.Text, "OSLO /2025-03-01")]
    [InlineData("printf('%03d', late)", ColumnKind.Text, "007")]
    [InlineData("''", ColumnKind.Text, "")]
    public void The_result_type_is_inferred_and_an_interval_counts_days(
        string sql,
        ColumnKind kind,
        string expected
    ) => Assert.Equal((kind, expected), Infer(sql));

    [Theory]
    [InlineData("late > 3", ColumnKind.Text, "1")]
    [InlineData("weight (kg)", ColumnKind.Text, "2.5")]
    [InlineData("coalesce(unknown, 'none')", ColumnKind.Text, "none")]
    [InlineData("round(late * 1.6)", ColumnKind.Integer, "11")]
    [InlineData("strftime('%Y-%m-01', end)", ColumnKind.Date, "2025-03-01")]
    [InlineData("late", ColumnKind.Boolean, "True")]
    [InlineData("unknown > 3", ColumnKind.Boolean, null)]
    public void The_result_is_converted_to_the_declared_type(
        string sql,
        ColumnKind kind,
        string? expected
    ) => Assert.Equal(expected, Compute(sql, kind));

    [Theory]
    [InlineData("lat / 2", "no column 'lat'; did you mean 'late'?")]
    [InlineData("\"wieght (kg)\" > 3", "did you mean 'weight (kg)'?")]
    [InlineData("city", "the type number needs a number, got TEXT")]
    [InlineData("city + 1", "'+' needs a number, got TEXT")]
    [InlineData("city < 3", "'<' cannot combine TEXT and INTEGER")]
    [InlineData("day > 2025-03-01", "cannot combine TIMESTAMP and INTEGER")]
    [InlineData("day + end", "cannot combine TIMESTAMP and TIMESTAMP")]
    [InlineData("day > '2025-02-30'", "expected a date or timestamp")]
    [InlineData("day > '2025-03-01T12:00:00+02:00'", "has a UTC offset")]
    [InlineData("flag = 'maybe'", "expected a boolean")]
    [InlineData("year(late)", "year() needs a date or timestamp, got INTEGER")]
    [InlineData("date_diff('dya', day, end)", "does not support 'dya'")]
    [InlineData("strftime(day, '%Q') = ''", "does not support '%Q'")]
    [InlineData("day + INTERVAL '1 month 2 days' > end", "mixes months")]
    [InlineData("end - day - INTERVAL 1 HOUR > INTERVAL 1 DAY", "sum of intervals")]
    [InlineData("length(photo)", "SQL cannot read")]
    [InlineData("sum(late)", "aggregates several rows")]
    [InlineData("json_group_array(late)", "aggregate")]
    [InlineData("lag(late) OVER ()", "reads several rows")]
    [InlineData("(select count(*) from sqlite_master)", "subqueries")]
    [InlineData("random()", "non-deterministic")]
    [InlineData("julianday('now')", "non-deterministic")]
    [InlineData("current_date - day", "non-deterministic")]
    [InlineData("levenshtein(city, 'a')", "levenshtein")]
    [InlineData("load_extension('x')", "unsafe use")]
    [InlineData("late; drop table row", "single expression")]
    [InlineData("late -- all", "single expression")]
    [InlineData("late) + (1", "got ')' at character 5")]
    [InlineData("city = 'Oslo", "not closed")]
    public void An_invalid_expression_is_rejected_with_its_cause_before_any_row(
        string sql,
        string cause
    )
    {
        var error = Assert.Throws<InvalidInputException>(() =>
            new SqliteRowExpressions().Prepare(
                Columns,
                [new("valid", "late", ColumnKind.Number), new("mine", sql, ColumnKind.Number)]
            )
        );

        Assert.StartsWith("The SQL expression 'mine' is invalid: ", error.Message);
        Assert.Contains(cause, error.Message);
    }

    [Theory]
    [InlineData("city = 10115", ColumnKind.Boolean, "expected an integer, got 'Oslo'")]
    [InlineData("julianday(replace(city, city, 'now'))", ColumnKind.Number, "non-deterministic")]
    [InlineData("late / 2", ColumnKind.Integer, "expected an integer, got 3.5")]
    [InlineData("late * 9223372036854775807", ColumnKind.Number, "64-bit")]
    [InlineData("day + late * 1000000", ColumnKind.Date, "years 1 to 9999")]
    [InlineData("length(hex(zeroblob(late * 10000000)))", ColumnKind.Number, "too big")]
    public void A_value_that_does_not_fit_fails_with_its_cause(
        string sql,
        ColumnKind kind,
        string cause
    )
    {
        var error = Assert.Throws<InvalidInputException>(() => Compute(sql, kind));

        Assert.StartsWith("The SQL expression 'mine' failed for a row: ", error.Message);
        Assert.Contains(cause, error.Message);
    }

    [Theory]
    [InlineData("(", ")")]
    [InlineData("- ", "")]
    [InlineData("", " + 1")]
    [InlineData("", " OR flag")]
    [InlineData("nullif(", ", 0)")]
    public void Depth_and_length_are_bounded(string before, string after)
    {
        Assert.NotNull(Compute(Nest(240), ColumnKind.Number));
        Assert.Contains(
            "250 levels",
            Assert.Throws<InvalidInputException>(() => Infer(Nest(800))).Message
        );
        Assert.Contains(
            "10,000 characters",
            Assert.Throws<InvalidInputException>(() => Infer(Nest(9_000))).Message
        );

        string Nest(int depth) =>
            $"{string.Concat(Enumerable.Repeat(before, depth))}late{string.Concat(Enumerable.Repeat(after, depth))}";
    }

    [Fact]
    public void A_row_that_the_filter_excludes_cannot_fail_another_expression()
    {
        using var program = new SqliteRowExpressions().Prepare(
            Columns[2..3],
            [
                new("zip", "CAST(city AS INTEGER)", ColumnKind.Number),
                new("where", "city <> 'Oslo'", ColumnKind.Boolean) { IsFilter = true },
            ]
        );

        var results = program.Run([new() { Texts = ["Oslo", "0150", null] }], 3);

        Assert.Equal([double.NaN, 150, double.NaN], results[0].Numbers!);
    }

    [Fact]
    public void Any_sequence_of_tokens_is_computed_or_rejected_as_invalid_input()
    {
        string[] tokens =
        [
            .. "late city day flag unknown NULL 1 2.5 '1' 'day' '2025-03-01' '%Y' ( ) ) , + - * / // % || = < AND NOT IS IN( LIKE".Split(
                ' '
            ),
            .. "::DATE ::TEXT ::INT ::INTERVAL ::DECIMAL round( coalesce( greatest( nullif( iif( abs( epoch( date( strftime( substr(".Split(
                ' '
            ),
            "INTERVAL 1 MONTH",
            "INTERVAL 1 DAY",
            "(end - day)",
            "(payload ->> '$.amount')",
        ];
        var random = new Random(4);
        var computed = 0;

        for (var i = 0; i < 60_000; i++)
        {
            var sql = string.Join(' ', random.GetItems(tokens, random.Next(2, 7)));
            var error = Record.Exception(() => Infer(sql));
            computed += error is null ? 1 : 0;
            Assert.True(
                error is null
                    || (
                        error is InvalidInputException
                        && !error.Message.Contains("Exception", StringComparison.Ordinal)
                    ),
                $"{sql}: {error}"
            );
        }

        Assert.InRange(computed, 300, int.MaxValue);
    }

    private static (ColumnKind, string?) Infer(string sql)
    {
        var kind = new SqliteRowExpressions().InferKind(Columns, "mine", sql);
        return (kind, Compute(sql, kind));
    }

    private static string? Compute(string sql, ColumnKind kind)
    {
        using var program = new SqliteRowExpressions().Prepare(Columns, [new("mine", sql, kind)]);
        return program.Run(Row, 1)[0] switch
        {
            { Missing: [true] } or { Numbers: [double.NaN] } => null,
            { Numbers: [var number] } => number.ToString(CultureInfo.InvariantCulture),
            { Booleans: [var flag] } => flag.ToString(),
            { Integers: [var time] } when kind is ColumnKind.Date => DatasetDates.Format(time),
            { Integers: [var integer] } => integer.ToString(CultureInfo.InvariantCulture),
            var other => other.Texts![0],
        };
    }
}
