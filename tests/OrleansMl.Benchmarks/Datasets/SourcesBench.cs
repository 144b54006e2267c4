using System.Diagnostics;
using OrleansMl.Benchmarks.Federated;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Benchmarks.Datasets;

/// <summary>Imports from PostgreSQL, against pandas' <c>read_sql</c> and <c>to_parquet</c>.</summary>
internal static class SourcesBench
{
    private const int RowsPerInsert = 100_000;

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var rows = options.Scaled(5_000_000);
        await using var database = await BenchDatabase.StartAsync(
            DatabaseProvider.PostgreSql,
            cancellationToken
        );
        await FillAsync(database, rows, cancellationToken);
        var problem = await PythonPeer.FindProblemAsync(
            options,
            ["pandas", "pyarrow", "sqlalchemy", "psycopg2"],
            cancellationToken
        );

        List<Usage> small = [],
            large = [],
            pandas = [];
        for (var round = 0; round < options.Rounds; round++)
        {
            small.Add(await ImportAsync(database, rows / 10, cancellationToken));
            large.Add(await ImportAsync(database, rows, cancellationToken));
            if (problem is not null)
                continue;

            var peer = await PythonPeer.RunAsync(
                options,
                "sources_pandas.py",
                [database.ConnectionString, Select(rows)],
                cancellationToken
            );
            pandas.Add(
                new(
                    peer.GetProperty("seconds").GetDouble(),
                    peer.GetProperty("mebibytes").GetDouble()
                )
            );
        }

        return new BenchReport(
            BenchReport.DescribeMachine(),
            [
                Compare(
                    $"import of {rows:N0} rows, against pandas",
                    "s",
                    usage => usage.Seconds,
                    pandas,
                    limit: 1
                ),
                Compare(
                    $"peak memory, against {rows / 10:N0} rows",
                    "MiB",
                    usage => usage.Mebibytes,
                    small,
                    limit: 1.5
                ),
                .. pandas
                    .Take(1)
                    .Select(usage =>
                        BenchRow.Measured("peak memory of pandas", "MiB", usage.Mebibytes)
                    ),
            ]
        );

        BenchRow Compare(
            string name,
            string unit,
            Converter<Usage, double> value,
            List<Usage> peer,
            double limit
        ) =>
            BenchRow.Against(
                name,
                unit,
                large.ConvertAll(value),
                peer.ConvertAll(value),
                largerIsBetter: false,
                peer.Count == 0 ? problem! : "",
                limit
            );
    }

    private static string Select(int rows) => $"SELECT * FROM bench_orders WHERE id <= {rows}";

    private static async Task FillAsync(
        BenchDatabase database,
        int rows,
        CancellationToken cancellationToken
    )
    {
        await database.QueryAsync(
            "CREATE UNLOGGED TABLE bench_orders (id bigint, placed timestamptz, amount numeric(12, 2), weight float8, items int, city text, reference text, express boolean)",
            cancellationToken
        );
        for (var first = 1; first <= rows; first += RowsPerInsert)
            await database.QueryAsync(
                $"""
                INSERT INTO bench_orders
                SELECT i, timestamptz '2026-01-01Z' + i * interval '1.5 s', i % 99991 / 100.0, abs(sin(i)) * 30,
                    nullif(i % 20, 0), 'city ' || i % 500, md5(i::text), i % 7 = 0
                FROM generate_series({first}, {Math.Min(rows, first + RowsPerInsert - 1)}) i
                """,
                cancellationToken
            );
    }

    // Each import has a new silo, so that the peak memory is its own. The time therefore includes JIT compilation.
    private static async Task<Usage> ImportAsync(
        BenchDatabase database,
        int rows,
        CancellationToken cancellationToken
    )
    {
        const string Connection = "--OrleansMl:Sources:Connections:bench";
        await using var silo = await BenchSilo.StartAsync(
            ["gateway"],
            cancellationToken,
            $"{Connection}:Type=PostgreSql",
            $"{Connection}:ConnectionString={database.ConnectionString}"
        );
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        var source = new DatasetSource
        {
            Connection = "bench",
            Query = Select(rows),
            Cursor = "id",
        };

        var started = TimeProvider.System.GetTimestamp();
        var manifest = await client.Datasets.ImportSourceAsync(
            "orders",
            source,
            cancellationToken: cancellationToken
        );
        var elapsed = TimeProvider.System.GetElapsedTime(started);
        if (manifest.Rows != rows)
            throw new InvalidOperationException($"Expected {rows} rows, got {manifest.Rows}.");

        using var process = Process.GetProcessById(silo.ProcessId);
        return new Usage(elapsed.TotalSeconds, process.PeakWorkingSet64 / (double)(1 << 20));
    }

    private sealed record Usage(double Seconds, double Mebibytes);
}
