using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansMl.Client.Typed;

namespace OrleansMl.Cases.Tests.Typed;

public sealed class RegisteredModelTests(CasesSilo silo) : TypedTest(silo)
{
    private static readonly ModelOptions<Parcel, bool> Keyed = new()
    {
        Key = parcel => parcel.Number,
        Keep = [parcel => parcel.Customer],
        MinOutcomes = 100_000,
        Training = new() { Kind = ModelKind.Linear, Ignore = [parcel => parcel.Customer] },
    };

    [Fact]
    public async Task A_model_learns_from_outcomes_by_key_and_a_restart_keeps_what_it_learned()
    {
        const string Name = "registered-parcels";
        var release = new TaskCompletionSource();
        var reads = 0;
        using var first = await StartAsync(Grains, Name, Keyed, () =>
        {
            release.Task.Wait(Cancel);
            return Interlocked.Increment(ref reads) == 1
                ? throw new IOException("The database is unavailable.")
                : Parcels(0, 300, limit: 500);
        });
        var model = PredictorOf(first);

        // The host has started although no row could be read, and a failure is retried.
        var ready = model.WaitUntilReadyAsync(Cancel);
        release.SetResult();
        await ready;
        AssertMentions("The database is unavailable.", Warnings);
        Assert.False((await model.PredictAsync(Parcel.Middle, Cancel)).Value);

        var parcels = Parcels(1_000, 900, limit: 400);
        await model.PredictManyAsync(parcels, Cancel);
        Assert.True(await model.ReportUnobservableByKeyAsync(parcels[0].Number, Cancel));
        foreach (var some in parcels.Skip(1).Chunk(100))
            Assert.DoesNotContain(
                false,
                await Task.WhenAll(
                    some.Select(parcel =>
                        model.ReportOutcomeByKeyAsync(parcel.Number, parcel.Late, Cancel)
                    )
                )
            );
        Assert.False(await model.ReportOutcomeByKeyAsync("never predicted", true, Cancel));

        // The second cycle waits for the first.
        await Task.WhenAll(model.RetrainAsync(Cancel), model.RetrainAsync(Cancel));
        var status = await Api.Models.GetRetrainingAsync(Name, Cancel);
        Assert.Equal(899, status.Rows);
        Assert.NotEqual(1, status.Champion);
        Assert.Equal(status.Champion, (await model.PredictAsync(Parcel.Middle, Cancel)).Version);
        await first.StopAsync(Cancel);

        Assert.Equal(status.Champion, await RestartAsync());
        await Api.Models.MoveAliasAsync(Name, "champion", 1, cancellationToken: Cancel);
        await Api.Models.StopRetrainingAsync(Name, Cancel);
        Assert.Equal(1, await RestartAsync());
        Assert.Null((await Api.Models.GetRetrainingAsync(Name, Cancel)).Policy);
        AssertMentions("an operator stopped", Warnings);

        async Task<int> RestartAsync()
        {
            using var app = await StartAsync(Http, Name, Keyed, () =>
            {
                Interlocked.Increment(ref reads);
                return Parcels(0, 400, limit: 500);
            });
            await PredictorOf(app).WaitUntilReadyAsync(Cancel);
            Assert.Equal(2, reads);
            return (await PredictorOf(app).PredictAsync(Parcel.Middle, Cancel)).Version;
        }
    }

    [Fact]
    public async Task A_redeployment_whose_rows_include_the_outcomes_has_each_case_once()
    {
        const string Name = "registered-redeployed";
        Parcel[] parcels = [.. Parcels(0, 1_000, limit: 500)];
        using (var first = await StartAsync(Http, Name, Keyed, () => parcels[..300]))
        {
            var model = PredictorOf(first);
            await model.WaitUntilReadyAsync(Cancel);
            await model.PredictManyAsync(parcels[300..400], Cancel);
            await Task.WhenAll(
                parcels[300..400]
                    .Select(parcel =>
                        model.ReportOutcomeByKeyAsync(parcel.Number, parcel.Late, Cancel)
                    )
            );
            await model.RetrainAsync(Cancel);
            await first.StopAsync(Cancel);
        }

        var costly = Keyed with
        {
            Training = Keyed.Training with { Costs = new(FalsePositive: 2) },
        };
        using var second = await StartAsync(Http, Name, costly, () => parcels);
        await PredictorOf(second).WaitUntilReadyAsync(Cancel);
        await PredictorOf(second).RetrainAsync(Cancel);

        var rows = await Api.Datasets.GetVersionAsync($"{Name}-outcomes", null, Cancel);
        Assert.Equal(1_000, rows.Rows);
    }

    [Fact]
    public async Task Two_applications_share_one_training_and_each_change_of_the_options_trains_again()
    {
        const string Name = "registered-options";
        using var one = await StartAsync(Http, Name, Keyed, () => Parcels(0, 300, limit: 500));
        using var other = await StartAsync(Grains, Name, Keyed, () => Parcels(0, 300, limit: 500));

        // A prediction waits for the first version and its loop.
        var prediction = await PredictorOf(one).PredictAsync(Parcel.Middle, Cancel);
        Assert.True(await PredictorOf(other).ReportUnobservableAsync(prediction.Id, Cancel));
        await PredictorOf(other).WaitUntilReadyAsync(Cancel);
        Assert.Equal(1, (await Api.Models.GetAsync(Name, Cancel)).LatestVersion);

        var costly = Keyed with
        {
            Training = Keyed.Training with { Costs = new(FalsePositive: 2) },
        };
        foreach (var (options, version) in new[] { (costly, 2), (Keyed, 3) })
        {
            using var app = await StartAsync(Http, Name, options, () =>
                Parcels(0, 300, limit: 500)
            );
            await PredictorOf(app).WaitUntilReadyAsync(Cancel);
            Assert.Equal(
                version,
                (await PredictorOf(app).PredictAsync(Parcel.Middle, Cancel)).Version
            );
        }
    }

    [Fact]
    public async Task An_interval_covers_its_fraction_of_new_rows()
    {
        var trips = Draw(3_000, (i, random) => new Trip(i % 50, (i % 50 * 60) + random.Next(600)));
        using var app = await StartAppAsync(Http, services =>
            services.AddModel(
                "registered-trips",
                trip => trip.Seconds,
                _ => trips.Take(2_000),
                new() { Interval = 0.8 }
            )
        );
        var model = app.Services.GetRequiredService<IPredictor<Trip, double>>();
        await model.WaitUntilReadyAsync(Cancel);

        List<Trip> later = [.. trips.Skip(2_000)];
        var predictions = await model.PredictManyAsync(later, Cancel);

        var covered = later
            .Zip(predictions)
            .Count(pair =>
                pair.Second.Lower <= pair.First.Seconds && pair.First.Seconds <= pair.Second.Upper
            );
        Assert.InRange(covered, 720, 880);
    }

    private static IReadOnlyList<Parcel> Parcels(int first, int count, int limit) =>
        Draw(count, (i, random) =>
        {
            var km = random.Next(800);
            return new Parcel(
                $"P{first + i}",
                $"C{i % 30}",
                km,
                km + random.Next(-100, 100) > limit
            );
        });

    private static IPredictor<Parcel, bool> PredictorOf(IHost app) =>
        app.Services.GetRequiredService<IPredictor<Parcel, bool>>();

    private static Task<IHost> StartAsync(
        OrleansMlContext ml,
        string name,
        ModelOptions<Parcel, bool> options,
        Func<IEnumerable<Parcel>> rows
    ) =>
        StartAppAsync(ml, services =>
            services.AddModel(name, parcel => parcel.Late, _ => rows(), options)
        );

    private sealed record Parcel(string Number, string Customer, int Km, bool Late = false)
    {
        public static Parcel Middle => new("middle", "C1", 460);
    }

    private sealed record Trip(double Km, double Seconds);
}
