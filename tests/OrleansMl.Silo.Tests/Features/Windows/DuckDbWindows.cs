using System.Globalization;
using DuckDB.NET.Data;

namespace OrleansMl.Silo.Tests.Features.Windows;

/// <summary>Computes a scenario's features in DuckDB, from the same expression texts that the view has.</summary>
internal static class DuckDbWindows
{
    /// <summary>Returns the features of each read, in the order of the reads.</summary>
    public static List<object?[]> Read(WindowScenario scenario)
    {
        using var database = new DuckDBConnection("Data Source=:memory:");
        database.Open();
        using var command = database.CreateCommand();
        command.CommandText = CreateTables(scenario);
        command.ExecuteNonQuery();

        command.CommandText = Query(scenario);
        using var reader = command.ExecuteReader();
        List<object?[]> rows = [];
        while (reader.Read())
            rows.Add([
                .. Enumerable
                    .Range(0, reader.FieldCount)
                    .Select(i => reader.IsDBNull(i) ? null : reader.GetValue(i)),
            ]);
        return rows;
    }

    private static string CreateTables(WindowScenario scenario)
    {
        var sales = scenario.Sales.Select(s =>
            Row(
                s.Position,
                s.Shop,
                s.Sold,
                s.Booked,
                s.Receipt,
                s.Amount,
                s.Units,
                s.City,
                s.Due,
                s.Paid
            )
        );
        var reads = scenario.Reads.Select(
            (read, i) => Row(i, read.Shop, read.At, read.IsExclusive)
        );
        return $"""
            SET threads = 1;
            CREATE TABLE sales (place INT, shop BIGINT, sold TIMESTAMP, booked TIMESTAMP, receipt TEXT,
                amount DOUBLE, units BIGINT, city TEXT, due TIMESTAMP, paid BOOLEAN);
            INSERT INTO sales VALUES {string.Join(", ", sales)};
            CREATE TABLE reads (request INT, shop BIGINT, read_at TIMESTAMP, is_exclusive BOOLEAN);
            INSERT INTO reads VALUES {string.Join(", ", reads)};
            """;
    }

    private static string Query(WindowScenario scenario)
    {
        var isCurrent = scenario switch
        {
            { HasEventId: true } =>
                "receipt IS NULL OR row_number() OVER (PARTITION BY request, receipt ORDER BY available DESC, sold DESC, place DESC) = 1",
            { HasAvailableAt: true } =>
                "available = max(available) OVER (PARTITION BY request, sold, receipt)",
            _ => "true",
        };
        return $"""
            WITH revisions AS (
                SELECT *, {isCurrent} AS is_current
                FROM reads JOIN (SELECT *, {(
                scenario.UsesBooked ? "coalesce(booked, sold)" : "sold"
            )} AS available FROM sales) USING (shop)
                WHERE available <= read_at
            ), events AS (
                SELECT * EXCLUDE (shop, read_at, is_exclusive) FROM revisions
                WHERE is_current AND ({(
                scenario.HasFilter ? WindowScenario.Filter : "true"
            )}) AND NOT (is_exclusive AND sold = read_at)
            )
            SELECT {string.Join(
                ", ",
                scenario.Features.Select(feature => Aggregate(feature, scenario))
            )}
            FROM reads LEFT JOIN events USING (request)
            GROUP BY request, read_at ORDER BY request
            """;
    }

    private static string Aggregate(WindowFeature feature, WindowScenario scenario)
    {
        var end = $"read_at - INTERVAL {feature.Gap ?? scenario.Gap ?? 0} HOUR";
        var start = feature.Window is { } hours ? $" AND sold > {end} - INTERVAL {hours} HOUR" : "";
        var (call, empty) = feature.Aggregation switch
        {
            "last" => ($"last({feature.Sql} ORDER BY sold, available, place)", "NULL"),
            "count" => ($"count({feature.Sql})", "0"),
            "distinct" => ($"count(DISTINCT {feature.Sql})", "0"),
            var name => ($"{name}(({feature.Sql})::DOUBLE)", "NULL"),
        };
        var value = $"{call} FILTER (sold <= {end}{start})";
        return scenario.Ttl is { } ttl
            ? $"CASE WHEN max(sold) FILTER (sold <= {end}) >= {end} - INTERVAL {ttl} HOUR THEN {value} ELSE {empty} END"
            : value;
    }

    private static string Row(params object?[] values) =>
        $"({string.Join(", ", values.Select(Literal))})";

    private static string Literal(object? value) =>
        value switch
        {
            null => "NULL",
            DateTime time => $"'{time.ToString("s", CultureInfo.InvariantCulture)}'",
            _ => $"'{Convert.ToString(value, CultureInfo.InvariantCulture)}'",
        };
}
