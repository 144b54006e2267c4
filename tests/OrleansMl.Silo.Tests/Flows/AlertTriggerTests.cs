using System.Net;
using System.Net.Http.Json;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Flows;

/// <summary>What starts a flow whose <c>alert</c> trigger has the kinds <c>rule</c> and <c>drift</c>.</summary>
[Collection(nameof(ParcelsSilo))]
public sealed class AlertTriggerTests(ParcelsSilo silo)
{
    // The default windows of monitoring, of which 12 are kept. Together they fill one default window of quality.
    private const int WindowMinutes = 5;
    private const int KeptWindows = 12;

    private readonly Random _random = new(2);
    private long _rows;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_flow_starts_on_drift_but_not_on_inverted_labels_or_rejected_requests()
    {
        await silo.TrainParcelsAsync();
        await silo.Client.Models.SetServingAsync(
            "late",
            new ServingPolicy
            {
                Traffic = new(),
                Watch = new() { Quality = new() },
            },
            cancellationToken: Token
        );
        await silo.Client.Flows.SetAsync(
            "on-alert",
            """
            triggers: [{ alert: late, kinds: [rule, drift] }]
            steps:
              check: { do: validate, with: { dataset: parcels, against: parcels } }
            """,
            cancellationToken: Token
        );
        var now = silo.Clock.GetUtcNow();
        var hour = now.AddTicks(-(now.UtcTicks % TimeSpan.TicksPerHour)).AddHours(2);

        // One normal window, and then an hour in which every label is inverted and most requests are rejected.
        EnterWindow(-1);
        await ServeAsync(Parcel.Draw(_random, 250), parcel => parcel.IsLate);
        for (var window = 0; window < KeptWindows; window++)
        {
            EnterWindow(window);
            await SendInvalidRequestsAsync(20);
            await ServeAsync(Parcel.Draw(_random, 50), parcel => !parcel.IsLate);
        }

        // The report drops the normal window only when the hour's last window has been closed and evaluated.
        EnterWindow(KeptWindows);
        var report = await UntilAsync(watch => watch.Versions[0].Windows.Count == KeptWindows);
        var quality = report.Quality.First(entry => entry.Version == 1).Total;
        Assert.Equal(_rows, quality.Outcomes);
        Assert.InRange(
            quality.Metrics.Single(m => m.Measure is WatchMeasure.Accuracy).Value,
            0,
            0.4
        );

        // A parcel's weight hardly affects the predictions, but its drift starts the flow all the same.
        for (var request = 0; request < 4; request++)
            await ServeAsync([
                .. Parcel.Draw(_random, 250).Select(p => p with { Grams = p.Grams + 500 }),
            ]);
        var driftEnd = EnterWindow(KeptWindows + 1);

        var flow = await ParcelsSilo.UntilAsync(
            () => silo.Client.Flows.GetAsync("on-alert", Token),
            flow => flow.Firings.Any(firing => firing.Succeeded is not null)
        );
        Assert.DoesNotContain(flow.Firings, firing => firing.Due < driftEnd);
        Assert.True(Assert.Single(flow.Firings).Succeeded);

        DateTimeOffset EnterWindow(int number)
        {
            var start = hour.AddMinutes(number * WindowMinutes);
            // Past the grace period of the window before.
            silo.Clock.SkipTo(start.AddSeconds(20));
            return start;
        }
    }

    /// <summary>Predicts the rows, reports their labels if there are any, and waits until monitoring has counted both.</summary>
    private async Task ServeAsync(Parcel[] parcels, Func<Parcel, bool>? label = null)
    {
        var instances = parcels
            .Select(p => new Dictionary<string, object?> { ["km"] = p.Km, ["grams"] = p.Grams })
            .ToList();

        // A response has no ID, and is not monitored, until the gateway has read the policy.
        var response = await ParcelsSilo.UntilAsync(
            () => silo.Client.Model("late").PredictAsync(instances, Token),
            response => response.PredictionId is not null
        );
        if (label is not null)
        {
            var outcomes = parcels.Select(
                (parcel, row) =>
                    new
                    {
                        prediction = response.PredictionId,
                        row,
                        label = label(parcel) ? "true" : "false",
                    }
            );
            using var sent = await silo.Http.PostAsJsonAsync(
                "models/late/feedback",
                new { outcomes },
                Token
            );
            sent.EnsureSuccessStatusCode();
        }

        _rows += parcels.Length;
        await UntilAsync(watch =>
            watch.Versions.Sum(version => version.Total.Rows) == _rows
            && (label is null || watch.Quality.Any(quality => quality.Total.Outcomes == _rows))
        );
    }

    private async Task SendInvalidRequestsAsync(int count)
    {
        var instances = Enumerable.Repeat(new { km = "far", grams = 500 }, 50);
        for (var i = 0; i < count; i++)
        {
            using var response = await silo.Http.PostAsJsonAsync(
                "models/late/predict",
                new { instances },
                Token
            );
            Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        }
    }

    private Task<WatchSnapshot> UntilAsync(Func<WatchSnapshot, bool> holds) =>
        ParcelsSilo.UntilAsync(() => silo.Client.Models.GetWatchAsync("late", Token), holds);
}
