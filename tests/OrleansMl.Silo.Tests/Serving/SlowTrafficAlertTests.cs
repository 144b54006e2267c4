using System.Net.Http.Json;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Silo.Tests.Serving;

/// <summary>Default monitoring over days, with the default windows, on a clock that skips forward.</summary>
public sealed class SlowTrafficAlertTests(ParcelsSilo silo) : IClassFixture<ParcelsSilo>
{
    private readonly Random _random = new(3);
    private long _rows;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Late_labels_one_class_and_a_few_requests_an_hour_each_raise_their_alert()
    {
        await silo.TrainParcelsAsync();
        await silo.Client.Models.SetServingAsync(
            "late",
            new ServingPolicy { Watch = new() { Quality = new() } },
            cancellationToken: Token
        );
        await silo.Client.Flows.SetAsync(
            "on-quality",
            """
            triggers: [{ alert: late, kinds: [quality] }]
            steps:
              check: { do: validate, with: { dataset: parcels, against: parcels } }
            """,
            cancellationToken: Token
        );

        // The late parcels are reported first, and nothing else for hours.
        var sound = await ServeAsync(Parcel.Draw(_random, 250));
        await ReportAsync(sound, parcel => parcel.IsLate ? true : null);
        var partial = (await UntilAsync(watch => watch.Quality.Count > 0)).Quality[0];
        Assert.Equal("true", partial.OnlyClass);
        Assert.Equal(
            sound.Parcels.Count(parcel => parcel.IsLate) / 250.0,
            partial.OutcomeFraction!.Value,
            1e-9
        );
        Skip(TimeSpan.FromHours(5));
        await ExpectAsync("one_class");
        await ReportAsync(sound, parcel => parcel.IsLate);
        await ExpectAsync();

        // The delays change, and their labels arrive after three days.
        var changedAt = silo.Clock.GetUtcNow();
        var changed = await ServeAsync(Parcel.Draw(_random, 250));
        Skip(TimeSpan.FromDays(3));
        await ReportAsync(changed, parcel => parcel.IsLate ^ (_random.NextDouble() < 0.25));
        var loss = Assert.Single(await ExpectAsync("high_loss"));
        Assert.InRange(changedAt, loss.Since!.Value, loss.Until!.Value);
        await ParcelsSilo.UntilAsync(
            () => silo.Client.Flows.GetAsync("on-quality", Token),
            flow => flow.Firings.Count == 1
        );

        for (var hour = 0; hour < 16; hour++)
        {
            var factor = hour < 8 ? 1 : 1_000;
            await ServeAsync([
                .. Parcel
                    .Draw(_random, 5)
                    .Select(parcel => parcel with { Km = parcel.Km * factor }),
            ]);
            Skip(TimeSpan.FromHours(1));
        }
        Assert.Equal(
            ["km"],
            (await ExpectAsync("high_loss", "unit_change"))
                .Single(alert => alert.Kind is AlertKinds.Input)
                .Inputs
        );
        Assert.Equal(
            ["unit_change", "high_loss", "one_class"],
            (await silo.Client.Models.GetAlertsAsync("late", Token)).Select(alert => alert.Cause)
        );
    }

    /// <summary>Skips to the middle of an hour, so that no window ends during a step.</summary>
    private void Skip(TimeSpan time)
    {
        var then = silo.Clock.GetUtcNow() + time;
        silo.Clock.SkipTo(then.AddTicks(-(then.UtcTicks % TimeSpan.TicksPerHour)).AddMinutes(31));
    }

    private async Task<IReadOnlyList<AlertSnapshot>> ExpectAsync(params string[] causes) =>
        (
            await UntilAsync(watch =>
                watch.Alerts.Select(alert => alert.Cause).Order().SequenceEqual(causes)
            )
        ).Alerts;

    private async Task<(string Id, Parcel[] Parcels)> ServeAsync(Parcel[] parcels)
    {
        var instances = parcels
            .Select(parcel => new Dictionary<string, object?>
            {
                ["km"] = parcel.Km,
                ["grams"] = parcel.Grams,
            })
            .ToList();
        var response = await ParcelsSilo.UntilAsync(
            () => silo.Client.Model("late").PredictAsync(instances, Token),
            response => response.PredictionId is not null
        );
        _rows += parcels.Length;
        await UntilAsync(watch => watch.Versions.Sum(version => version.Total.Rows) == _rows);
        return ($"{response.PredictionId}", parcels);
    }

    private async Task ReportAsync((string Id, Parcel[] Parcels) served, Func<Parcel, bool?> label)
    {
        var outcomes = served
            .Parcels.Select((parcel, row) => (Row: row, Label: label(parcel)))
            .Where(each => each.Label is not null)
            .Select(each => new
            {
                prediction = served.Id,
                row = each.Row,
                label = each.Label is true ? "true" : "false",
            });
        using var sent = await silo.Http.PostAsJsonAsync(
            "models/late/feedback",
            new { outcomes },
            Token
        );
        sent.EnsureSuccessStatusCode();
    }

    private Task<WatchSnapshot> UntilAsync(Func<WatchSnapshot, bool> holds) =>
        ParcelsSilo.UntilAsync(() => silo.Client.Models.GetWatchAsync("late", Token), holds);
}
