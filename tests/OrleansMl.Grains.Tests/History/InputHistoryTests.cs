using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Grains.Tests.Monitoring;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Serving;
using OrleansMl.Services.History;

namespace OrleansMl.Grains.Tests.History;

public sealed class InputHistoryTests
{
    [Fact]
    public async Task A_closed_window_gives_its_drift_and_missing_values_to_every_minute_that_it_spans()
    {
        var signature = TestModels.Signature with
        {
            Inputs = [TestModels.Signature.Inputs[0] with { AllowsMissing = true }],
        };
        await using var watched = await WatchedCluster.StartAsync(
            WatchedCluster.Policy with
            {
                WindowSeconds = 120,
            },
            signature: signature
        );
        var recorder = watched.Services().GetRequiredService<HistoryRecorder>();
        await watched.CallAsync([.. Enumerable.Repeat(9f, 18), .. Enumerable.Repeat(float.NaN, 6)]);
        await watched.ReportAsync();

        await watched.CloseAsync(() => Task.FromResult(recorder.HasPending));
        await recorder.FlushAsync(GrainCluster.Cancel);

        var input = (await watched.Watch.GetAsync(GrainCluster.Cancel)).Versions[0].Total.Features[
            0
        ];
        var history = watched.History.Derive(
            HistoryScope.Inputs,
            "churn",
            HistoryRange.Hour,
            watched.Cluster.Time.GetUtcNow()
        );
        var drift = history.Find(HistoryMetrics.Drift, "x")!.Values.OfType<double>().ToList();
        Assert.Equal(2, drift.Count);
        Assert.All(drift, psi => Assert.Equal(input.Measures[WatchMeasure.Psi], psi, 1e-9));
        Assert.Equal(0.25, history.Find(HistoryMetrics.Missing, "x")!.Latest!.Value, 1e-9);
        Assert.Equal(24, history.Find(HistoryMetrics.Rows)!.Overall!.Value, 1e-9);
    }
}
