using System.Runtime.CompilerServices;
using OrleansMl.Client;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Silo.Tests.Operations;

namespace OrleansMl.Silo.Tests.Serving.EntryPoints;

/// <summary>Checks every cell of the manual's table of entry points.</summary>
[Collection(nameof(EntryPointSilo))]
public sealed class EntryPointTests(EntryPointSilo silo)
{
    private static readonly string[][] Table = ReadTable();

    public static TheoryData<string> Names => [.. Table.Skip(1).Select(row => row[0])];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Names))]
    public async Task An_entry_point_does_what_the_manual_says(string entryPoint)
    {
        var index = Array.FindIndex(Table, row => row[0] == entryPoint);
        var model = $"entry-{index}";
        await silo.AddModelAsync(
            model,
            entryPoint.Contains("forecast", StringComparison.OrdinalIgnoreCase)
        );
        await silo.SetPolicyAsync(model);

        var served = await new EntryPointCalls(silo, model, Token).CallAsync(entryPoint);

        var observed = new Dictionary<string, bool>
        {
            ["follows splits and canaries"] = served.Version == 2,
            ["counts as their request"] = silo.Get<TrafficCounters>()
                .Take()
                .Any(counts => counts.Stage.Model == model),
            ["ID for ground truth"] = served.Id is not null && await JoinsAsync(model, served),
            ["drift, payload log"] = await IsMonitoredAsync(model),
            ["latency alert"] = await WaitForOutcomeAsync(model, "success", "batch") == "success",
            ["error alert"] = await CountsErrorsAsync(model, entryPoint),

            // Last, because a request beyond the limit counts as invalid, which would pass for the broken model's outcome.
            ["model's rate limits"] = await IsLimitedAsync(model, entryPoint),
        };

        // A "no" must cite its reason.
        Assert.DoesNotContain("no", Table[index]);
        Assert.All(Table[0].Zip(Table[index]).Skip(1), cell =>
            Assert.Equal(
                !cell.Second.StartsWith("no (", StringComparison.Ordinal),
                observed[cell.First]
            )
        );
    }

    [Fact]
    public async Task A_job_is_rejected_if_its_IDs_could_not_be_joined()
    {
        await silo.AddModelAsync("unmonitored", isForecast: false);

        var error = await Assert.ThrowsAnyAsync<OrleansMlException>(() =>
            new EntryPointCalls(silo, "unmonitored", Token).CallAsync("batch job")
        );

        Assert.Contains("Add 'traffic' and 'watch.quality'", error.Message);
    }

    private static string[][] ReadTable([CallerFilePath] string here = "") =>
        [
            .. File.ReadLines(
                    Path.GetFullPath("../../../../../docs/reference/predictions.md", here)
                )
                .SkipWhile(line => !line.StartsWith("| entry point |", StringComparison.Ordinal))
                .TakeWhile(line => line.StartsWith('|'))
                .Where(line => line[1] != '-')
                .Select(line => line.Trim('|').Split('|', StringSplitOptions.TrimEntries)),
        ];

    private async Task<bool> JoinsAsync(string model, EntryPointCalls.SecondRow served)
    {
        var outcome = new OutcomeReport
        {
            Prediction = PredictionId.Parse(served.Id!),
            Row = served.Row!.Value,
            Actual = 4,
        };
        await silo.Client.Models.SendFeedbackAsync(model, [outcome], Token);

        var quality = (await WatchUntilAsync(model, watch => watch.Quality.Count > 0)).Quality[0];
        return quality.Version == served.Version
            && quality.Total.Metrics.Any(metric =>
                metric is { Measure: WatchMeasure.MeanAbsoluteError, Value: 3 }
            );
    }

    private async Task<bool> IsMonitoredAsync(string model) =>
        await WatchUntilAsync(model, watch => watch.Versions.Any(each => each.Total.Rows >= 2))
            is { Versions: [{ Total.Rows: 2 }] };

    private async Task<WatchSnapshot> WatchUntilAsync(
        string model,
        Func<WatchSnapshot, bool> isReady
    )
    {
        await EntryPointSilo.UntilAsync(async () =>
            isReady(await silo.Client.Models.GetWatchAsync(model, Token))
        );
        return await silo.Client.Models.GetWatchAsync(model, Token);
    }

    private async Task<bool> IsLimitedAsync(string model, string entryPoint)
    {
        await silo.SetPolicyAsync(model, """{ "rowsPerSecond": 1 }""");
        var error = await Record.ExceptionAsync(() =>
            new EntryPointCalls(silo, model, Token).CallAsync(entryPoint)
        );
        await silo.SetPolicyAsync(model);

        if (error is not null)
            Assert.Contains("too many rows", error.Message);
        return error is not null;
    }

    private async Task<bool> CountsErrorsAsync(string model, string entryPoint)
    {
        using var retries = CancellationTokenSource.CreateLinkedTokenSource(Token);
        silo.Break(model);
        Task call = new EntryPointCalls(silo, model, retries.Token).CallAsync(entryPoint);

        var outcome = await WaitForOutcomeAsync(model, "error", "invalid");
        await retries.CancelAsync();
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        silo.Repair(model);
        return outcome == "error";
    }

    /// <summary>Waits until the metric of the alert rules has one of the outcomes, and returns it.</summary>
    private async Task<string?> WaitForOutcomeAsync(string model, params string[] outcomes)
    {
        string? found = null;
        await EntryPointSilo.UntilAsync(async () =>
        {
            var page = await MetricsPage.ReadAsync(silo.Silo.Http, Token);
            found = Array.Find(outcomes, outcome =>
                page.Sum(
                    "oml_gateway_inference_duration_seconds_count",
                    ("model", model),
                    ("outcome", outcome)
                ) > 0
            );
            return found is not null;
        });
        return found;
    }
}
