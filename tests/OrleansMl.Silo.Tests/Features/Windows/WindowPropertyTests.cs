using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Features;
using OrleansMl.Core.Features.Windows;
using OrleansMl.Data;
using OrleansMl.Storage;

namespace OrleansMl.Silo.Tests.Features.Windows;

/// <summary>Windows with corrections, late events, gaps, filters, expiry and typed expressions. OML_TEST_SEED selects other scenarios.</summary>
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
    public void A_naive_oracle_agrees_on_32_000_reads()
    {
        for (var number = 0; number < 32; number++)
        {
            var scenario = new WindowScenario(number, Seed, reads: 1_000);
            Compare(scenario, [.. scenario.Reads.Select(new NaiveWindows(scenario).Read)]);
        }
    }

    [Fact]
    public void DuckDB_agrees_on_10_000_reads()
    {
        for (var number = 32; number < 48; number++)
        {
            var scenario = new WindowScenario(number, Seed, reads: 625);
            Compare(scenario, DuckDbWindows.Read(scenario));
        }
    }

    private void Compare(WindowScenario scenario, List<object?[]> expected)
    {
        using var stored = new StoredWindows(
            scenario,
            _services.GetRequiredService<IFeatureFiles>(),
            _services.GetRequiredService<IRowExpressions>()
        );
        var timelines = new TimelineCache();
        foreach (var (i, read) in scenario.Reads.Index())
        {
            var online = stored.Read(read, timelines: null);
            var joined = stored.Read(read, timelines);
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
