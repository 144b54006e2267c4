using OrleansMl.Client.Typed;

namespace OrleansMl.Cases.Tests.Applications;

public sealed class RedeploymentTests(CasesSilo silo, ITestOutputHelper output)
    : DeploymentTest(silo)
{
    [Theory]
    [InlineData(ModelKind.Trees)]
    [InlineData(ModelKind.Linear)]
    public async Task Many_outcomes_without_an_added_input_are_learned_and_do_no_harm(
        ModelKind kind
    )
    {
        var name = $"added-{kind}".ToLowerInvariant();
        var old = await DeployAsync(
            Http,
            name,
            p => new Trip(p.Number, p.Km, p.Delay),
            row => row.Delay,
            new()
            {
                Key = row => row.Number,
                Training = new() { Kind = kind },
            }
        );
        await old.ServeAsync(Parcels[400..1_900]);
        await old.Model.RetrainAsync(Cancel);
        var added = await DeployAsync(
            Http,
            name,
            p => new LoadedTrip(p.Number, p.Km, p.Kg, p.Kg > 350, p.Delay),
            row => row.Delay,
            new()
            {
                Key = row => row.Number,
                Training = new() { Kind = kind },
            }
        );
        var first = await ScoreAsync();

        // The old class serves alone, then the new one, then the old one again, and then both.
        foreach (
            var (start, byOld, byNew) in new[]
            {
                (1_900, 500, 0),
                (2_400, 0, 500),
                (2_900, 500, 0),
                (3_400, 300, 300),
            }
        )
        {
            await old.ServeAsync(Parcels[start..(start + byOld)]);
            await added.ServeAsync(Parcels[(start + byOld)..(start + byOld + byNew)]);
            var status = await added.Model.RetrainAsync(Cancel);
            var error = await ScoreAsync();

            output.WriteLine($"RMSE {error:F1}, at first {first:F1}. {status.Summary}");
            Assert.Equal((start + byOld + byNew - Table.Length, 0), (status.Rows, status.HeldRows));
            Assert.InRange(error, 0, 1.1 * first);
        }

        async Task<double> ScoreAsync() =>
            Math.Sqrt(
                (await added.PredictAsync(Parcels[5_000..]))
                    .Zip(Parcels[5_000..])
                    .Average(each => Math.Pow(each.First.Value - each.Second.Delay, 2))
            );
    }

    [Fact]
    public async Task Cases_whose_reports_name_the_old_label_get_no_default_outcome()
    {
        const string Name = "label-defaults";
        var options = new ModelOptions<Both, bool>
        {
            Key = row => row.Number,
            Wait = TimeSpan.FromSeconds(10),
            DefaultOutcome = false,
        };
        var old = await DeployAsync(
            Http,
            Name,
            Read,
            row => row.Late,
            options with
            {
                Training = new() { Ignore = [row => row.VeryLate] },
            }
        );
        var next = await DeployAsync(
            Http,
            Name,
            Read,
            row => row.VeryLate,
            options with
            {
                Training = new() { Ignore = [row => row.Late] },
            }
        );

        // Only late parcels are reported: a tenth of them by the old release.
        var parcels = Parcels[400..700];
        await old.Model.CheckAsync(Cancel);
        await old.PredictAsync(Parcels[700..800]);
        await next.PredictAsync(parcels);
        Parcel[] mismatched = [.. parcels[..30].Where(parcel => parcel.Late)];
        Assert.Equal(0, await old.ReportAsync(mismatched));
        await next.ReportAsync(parcels[30..].Where(parcel => parcel.VeryLate));
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(2));
        while ((await next.Model.RetrainAsync(Cancel)).Rows < parcels.Length - mismatched.Length)
            await timer.WaitForNextTickAsync(Cancel);

        Assert.Equal(
            parcels.Except(mismatched).Select(parcel => $"{parcel.Number} {parcel.VeryLate}"),
            (await ReadOutcomesAsync(Name))
                .Select(row => $"{row["Number"]} {bool.Parse(row["VeryLate"])}")
                .Order(StringComparer.Ordinal)
        );

        static Both Read(Parcel parcel) =>
            new(parcel.Number, parcel.Km, parcel.Late, parcel.VeryLate);
    }

    [Fact]
    public async Task A_later_label_version_without_rows_starts_again_from_the_rule()
    {
        const string Name = "label-rule";
        var options = new ModelOptions<Order, string>
        {
            Key = row => row.Number,
            Rule = row => row.Km > 550 ? "slow" : "fast",
        };
        var old = await DeployAsync(
            Http,
            Name,
            p => new Order(p.Number, p.Km, p.Kg, p.Late ? "slow" : "fast"),
            row => row.Speed,
            options,
            []
        );
        await old.ServeAsync(Parcels[..600]);
        await old.Model.RetrainAsync(Cancel);
        Assert.Equal(PredictionSource.Model, (await old.PredictAsync(Parcels[600..620]))[0].Source);

        var next = await DeployAsync(
            Grains,
            Name,
            p => new Order(p.Number, p.Km, p.Kg, p.VeryLate ? "slow" : "fast"),
            row => row.Speed,
            options with
            {
                LabelVersion = 2,
            },
            []
        );
        Assert.Equal(PredictionSource.Rule, (await next.PredictAsync(Parcels[620..640]))[0].Source);
        Assert.Equal(0, await old.ReportAsync(Parcels[620..640]));
        await old.ServeAsync(Parcels[640..660]);
        await next.ServeAsync(Parcels[660..690]);

        Assert.Equal(30, (await next.Model.RetrainAsync(Cancel)).Rows);
        Assert.Equal(PredictionSource.Model, (await old.PredictAsync(Parcels[690..691]))[0].Source);
    }

    private sealed record Trip(string Number, int Km, double Delay);

    private sealed record LoadedTrip(string Number, int Km, int Kg, bool IsHeavy, double Delay);

    private sealed record Both(string Number, int Km, bool Late, bool VeryLate);

    private sealed record Order(string Number, int Km, int Kg, string Speed);
}
