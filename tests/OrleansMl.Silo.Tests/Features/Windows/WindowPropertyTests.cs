using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Features;
using OrleansMl.Core.Features.Windows;
using OrleansMl.Data;
using OrleansMl.Storage;

namespace OrleansMl.Silo.Tests.Features.Windows;

/// <summary>Windows in one to five segments, with corrections, late events, gaps, filters, expiry and typed expressions. OML_TEST_SEED selects other scenarios.</summary>
public sealed class WindowPropertyTests : IDisposable
{
    private static readonly int Seed = int.Parse(
        Environment.GetEnvironmentVariable("OML_TEST_SEED") ?? "20261226",
        CultureInfo.InvariantCulture
    );

    private readonly ServiceProvider _services = new ServiceCollection()
        .AddOrleansMlData()
        .AddOrleansMlStorage(
            new StorageOptions { Database = { ConnectionString = "Data Source=never-opened.db" } }
        )
        .BuildServiceProvider();

    public void Dispose() => _services.Dispose();

    [Fact]
    public void A_naive_oracle_agrees_on_64_000_reads()
    {
        for (var number = 0; number < 64; number++)
        {
            var scenario = new WindowScenario(number, Seed, reads: 1_000);
            Compare(
                scenario,
                segments: 1 + (number % 5),
                [.. scenario.Reads.Select(new NaiveWindows(scenario).Read)]
            );
        }
    }

    [Fact]
    public void DuckDB_agrees_on_10_000_reads()
    {
        for (var number = 64; number < 80; number++)
        {
            var scenario = new WindowScenario(number, Seed, reads: 625);
            Compare(scenario, segments: 1 + (number % 5), DuckDbWindows.Read(scenario));
        }
    }

    private StoredWindows Store(WindowScenario scenario, int segments) =>
        new(
            scenario,
            segments,
            _services.GetRequiredService<IFeatureFiles>(),
            _services.GetRequiredService<IRowExpressions>()
        );

    private void Compare(WindowScenario scenario, int segments, List<object?[]> expected)
    {
        using var stored = Store(scenario, segments);
        using var whole = Store(scenario, segments: 1);
        Assert.Equal(whole.Counts, stored.Counts);

        var timelines = new TimelineCursor(new TimelineCache());
        foreach (var (i, read) in scenario.Reads.Index())
        {
            var (online, newest) = stored.Read(read, timelines: null);
            var (joined, _) = stored.Read(read, timelines);
            Assert.Equal(whole.Read(read, timelines: null).Newest, newest);
            for (var feature = 0; feature < online.Length; feature++)
            {
                if (
                    Agree(expected[i][feature], online[feature])
                    && Equals(online[feature], joined[feature])
                )
                    continue;
                Assert.Fail(
                    $"OML_TEST_SEED={Seed}, f{feature} for {read}: expected <{expected[i][feature]}>, got <{online[feature]}> online and <{joined[feature]}> in a join.\n{scenario.Document}"
                );
            }
        }
    }

    // The oracles add without compensation.
    private static bool Agree(object? expected, object? actual) =>
        expected is null or string || actual is null or string
            ? Equals(expected, actual)
            : Math.Abs(Number(expected) - Number(actual)) < 1e-9;

    private static double Number(object value) =>
        Convert.ToDouble(value, CultureInfo.InvariantCulture);
}
