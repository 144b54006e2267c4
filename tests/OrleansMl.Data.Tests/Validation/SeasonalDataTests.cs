using System.Globalization;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Validation;
using OrleansMl.Data.Datasets;
using OrleansMl.Data.Tests.Datasets;
using OrleansMl.Services.Validation;

namespace OrleansMl.Data.Tests.Validation;

/// <summary>A year of trips with seasons, new vehicles, a December peak and a storm in February.</summary>
public sealed class SeasonalDataTests : IDisposable
{
    private const string Header = "at,month,vehicle,depot,miles,minutes,fahrenheit,parcels";

    private readonly Import _import = new();
    private readonly DataValidation _validation;

    public SeasonalDataTests() =>
        _validation = new(
            _import.Artifacts,
            new DatasetShards(_import.Artifacts, Options.Create(_import.Options)),
            null!
        );

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _import.Dispose();

    [Fact]
    public async Task No_healthy_month_is_blocked_by_default_or_by_inferred_expectations()
    {
        var dataset = Import.Commit(await ImportAsync(Month(1), null));
        Assert.True(
            DataExpectations.TryParse(
                await _validation.DescribeAsync(dataset, Token),
                out var inferred,
                out _
            )
        );
        Assert.NotNull(inferred.Columns["miles"].Most);

        for (var month = 2; month <= 12; month++)
        {
            var rows = await ImportAsync(Month(month), dataset);
            Assert.Null((await CheckAsync(rows, dataset, inferred)).Refusal);

            var report = await CheckAsync(rows, dataset, new DataExpectations());
            Assert.Null(report.Refusal);
            Assert.NotEmpty(report.Anomalies);
            dataset = Import.Commit(rows, dataset);
        }
    }

    [Theory]
    [InlineData("miles", 1.609344, 0, "about 1.61 times")]
    [InlineData("minutes", 60, 0, "about 60 times")]
    [InlineData("minutes", 1 / 60.0, 0, "about 1/60")]
    [InlineData("fahrenheit", 1 / 1.8, -32 / 1.8, "look like Celsius")]
    [InlineData("miles", 0, 7, "stuck")]
    public async Task A_unit_change_is_blocked_by_the_name_of_its_column(
        string column,
        double factor,
        double offset,
        string text
    )
    {
        var dataset = Import.Commit(
            await ImportAsync(Enumerable.Range(1, 4).SelectMany(Month), null)
        );
        var place = Header.Split(',').IndexOf(column);
        var rows = Month(5).ToList();
        rows.ForEach(row =>
            row[place] = Math.Round(
                (Convert.ToDouble(row[place], CultureInfo.InvariantCulture) * factor) + offset,
                2
            )
        );

        var report = await CheckAsync(
            await ImportAsync(rows, dataset),
            dataset,
            new DataExpectations()
        );

        var anomaly = Assert.Single(report.Anomalies, anomaly => anomaly.Blocks);
        Assert.Equal(column, anomaly.Column);
        Assert.Contains(text, anomaly.Text);
    }

    [Fact]
    public async Task Drift_blocks_if_the_document_requires_it()
    {
        var dataset = Import.Commit(await ImportAsync(Month(1), null));

        var report = await CheckAsync(
            await ImportAsync(Month(4), dataset),
            dataset,
            new DataExpectations { Block = [AnomalyKind.Distribution] }
        );

        Assert.Contains("'fahrenheit'", report.Refusal);
    }

    [Theory]
    [InlineData("psi: 100", null)]
    [InlineData("psi: 0.2", "(PSI ")]
    public async Task Only_a_limit_that_the_document_sets_blocks(string limit, string? measure)
    {
        var report = await CheckAgainstJanuaryAsync(Month(4), $"distances: {{ {limit} }}");

        Assert.Equal(measure is not null, report.IsBlocked);
        Assert.Contains(measure ?? "", report.Refusal ?? "");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_drifted_column_loses_its_relation_only_if_it_is_shuffled(bool isShuffled)
    {
        var rows = Month(4).ToList();
        var minutes = rows.Select(row => (int)row[5]! + 30).ToArray();
        if (isShuffled)
            new Random(1).Shuffle(minutes);
        foreach (var (row, value) in rows.Zip(minutes))
            row[5] = value;

        var report = await CheckAgainstJanuaryAsync(rows, "block: [relation]");

        Assert.Contains(report.Anomalies, anomaly =>
            anomaly is { Kind: AnomalyKind.Distribution, Column: "minutes" }
        );
        Assert.Equal(isShuffled, report.IsBlocked);
        Assert.Matches("not checked for relations.*'fahrenheit'", report.Note);
    }

    [Fact]
    public async Task A_blocking_anomaly_describes_the_fault()
    {
        var rows = Month(7).ToList();
        rows.ForEach(row => (row[3], row[5]) = ($"new-{row[3]}", (int)row[5]! + 30));
        rows[0][5] = -999;

        var report = await CheckAgainstJanuaryAsync(rows, "min_rows: 1");

        Assert.Contains("no longer occur: were they renamed?", report.Refusal);
        var placeholder = Assert.Single(report.Anomalies, anomaly =>
            anomaly is { Column: "minutes", Blocks: true }
        );
        Assert.StartsWith("'minutes' contains -999", placeholder.Text);
        Assert.Equal(["-999 (rows.csv, line 2)"], placeholder.Examples);
    }

    private async Task<DataReport> CheckAgainstJanuaryAsync(
        IEnumerable<object?[]> rows,
        string expectations
    )
    {
        Assert.True(DataExpectations.TryParse(expectations, out var expected, out _));
        var dataset = Import.Commit(await ImportAsync(Month(1), null));
        return await CheckAsync(await ImportAsync(rows, dataset), dataset, expected);
    }

    private static IEnumerable<object?[]> Month(int month)
    {
        var random = new Random(month);
        for (var hour = 0; hour < 28 * 24; hour++)
        {
            var at = new DateTime(2025, month, 1).AddHours(hour);
            var celsius =
                12
                - (14 * Math.Cos(at.DayOfYear / 58.0))
                + (4 * Math.Sin(hour / 30.0))
                + random.Next(4);
            var miles = 5 + (random.NextDouble() * 200);
            var isCancelled = month == 2 && hour is > 200 and < 300;
            yield return
            [
                at.ToString("s"),
                month,
                $"v{(month * 5) + random.Next(30)}",
                $"d{random.Next(3)}",
                Math.Round(miles, 2),
                isCancelled ? null : (int)(miles + random.Next(40)),
                Math.Round((Math.Round(2 * celsius) * 0.9) + 32, 1),
                random.Next(10, 50) * (month == 12 ? 2 : 1),
            ];
        }
    }

    private Task<DatasetImportResult> ImportAsync(
        IEnumerable<object?[]> rows,
        DatasetManifest? parent
    ) =>
        _import.RunAsync(
            new DatasetImportRequest
            {
                Name = "d",
                Files =
                [
                    _import.File(
                        "rows.csv",
                        string.Join('\n', rows.Select(row => string.Join(',', row)).Prepend(Header))
                    ),
                ],
                AppendTo = parent,
            }
        );

    private Task<DataReport> CheckAsync(
        DatasetImportResult rows,
        DatasetManifest before,
        DataExpectations expected
    ) =>
        _validation.CheckAsync(
            rows.Schema,
            rows.Shards.GetRanges(),
            areAppended: true,
            before,
            expected,
            Token
        );
}
