using OrleansMl.Client.Typed;
using static System.FormattableString;

namespace OrleansMl.Cases.Tests.Typed;

/// <summary>Retrainings whose comparison on the new test rows misleads.</summary>
public sealed class TypedJudgeTests(CasesSilo silo) : TypedTest(silo)
{
    private static readonly TrainingOptions<Player> Linear = new() { Kind = ModelKind.Linear };

    private readonly CasesSilo _silo = silo;

    private enum Platform
    {
        Pc,
        Console,
        Phone,
    }

    [Fact]
    public async Task A_label_in_another_unit_goes_live_with_a_warning()
    {
        await TrainAsync("judge-unit", Trips());

        var minutes = await TrainAsync(
            "judge-unit",
            Trips().Select(trip => trip with { Time = trip.Time / 60 })
        );

        Assert.Equal(TrainingOutcome.Promoted, minutes.Outcome);
        AssertMentions("The new rows differ greatly", minutes.Notes);
        var version = await Api.Models.GetVersionAsync("judge-unit", "2", Cancel);
        Assert.Equal("promoted", version.Promotion!.State);
    }

    [Fact]
    public async Task A_quantile_replaces_a_mean_and_is_then_judged_by_its_pinball_loss()
    {
        const string Quantile =
            "output_features: [{ name: Time, type: number, loss: { type: quantile, quantile: 0.9 } }]";
        await TrainAsync("judge-quantile", Trips());

        var quantile = await TrainAsync("judge-quantile", Trips(), new() { Yaml = Quantile });
        var weak = await TrainAsync(
            "judge-quantile",
            Trips(),
            new() { Yaml = Quantile, Iterations = 10 }
        );

        Assert.Equal(TrainingOutcome.Promoted, quantile.Outcome);
        Assert.Equal(TrainingOutcome.Rejected, weak.Outcome);
        Assert.Contains("pinball loss increased", weak.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rows_that_lack_most_of_the_population_get_a_warning()
    {
        await TrainAsync("judge-phones", Players(2_000), Linear);
        var more = await TrainAsync("judge-phones", Players(2_100), Linear);

        var phones = await TrainAsync(
            "judge-phones",
            Players(6_000).Where(player => player.Platform is Platform.Phone),
            Linear
        );

        Assert.DoesNotContain(more.Notes, warning => warning.Contains("no new row"));
        AssertMentions("have a value of 'Platform' that no new row has", phones.Notes);
    }

    [Fact]
    public async Task Replacing_an_online_version_says_what_is_lost()
    {
        const string Name = "judge-online";
        var model = await TrainAsync(Name, Players(2_000), Linear);
        var topic = Http.Topic<Player>(Name);
        var run = await Http.LearnOnlineAsync(
            topic,
            player => player.Churned,
            Name,
            new() { VersionEvery = 200 },
            Cancel
        );
        var later = Players(2_200)
            .Skip(2_000)
            .Select(player => player with { Hours = player.Hours + 5 })
            .ToList();
        foreach (var player in later)
            await topic.PublishAsync(player, cancellationToken: Cancel);
        while ((await model.PredictAsync(later[0], Cancel)).Version == 1)
            await Task.Delay(TimeSpan.FromMilliseconds(30), TimeProvider.System, Cancel);

        var retrained = await TrainAsync(Name, [.. Players(2_000), .. later], Linear);

        await Api.Runs.CancelAsync(run.Id, Cancel);
        AssertMentions("Version 2 has learned from events", retrained.Notes);
    }

    [Fact]
    public async Task A_few_test_rows_do_not_replace_a_federated_version()
    {
        const string Name = "judge-federated";
        await TrainAsync(Name, Players(60), Linear);
        var lines = Players(960)
            .Skip(60)
            .Select(each => Invariant($"{each.Level},{each.Hours},{each.Platform},{each.Churned}"));
        var devices = await WriteAsync(
            "csv",
            string.Join('\n', lines.Prepend("Level,Hours,Platform,Churned"))
        );
        var job = await WriteAsync(
            "job.yaml",
            $$"""
            name: {{Name}}
            model: { start: {{Name}}, register_as: {{Name}} }
            cohort: { size: 3, quorum: 3, overprovision: 1 }
            stop: { rounds: 2 }
            """
        );
        var simulation = await WriteAsync(
            "yaml",
            $"job: {job}\ndata: {{ type: dataset, name: judge-devices, inputs: [Level, Hours, Platform], target: Churned }}\ndevices: 3\npacing: skip"
        );
        (await _silo.Oml("dataset", "import", "judge-devices", devices)).Done();
        (await _silo.Oml("federated-job", "simulate", simulation)).Done();
        await Api.Models.MoveAliasAsync(Name, "champion", 2, cancellationToken: Cancel);

        var retrained = await TrainAsync(Name, Players(61), Linear);

        Assert.Equal((TrainingOutcome.Rejected, 2), (retrained.Outcome, retrained.ServedVersion));
        Assert.Contains(
            "learned from events or devices",
            retrained.Reason,
            StringComparison.Ordinal
        );

        async Task<string> WriteAsync(string extension, string text)
        {
            var path = _silo.Scratch($"{Name}.{extension}");
            await File.WriteAllTextAsync(path, text, Cancel);
            return path;
        }
    }

    private static IReadOnlyList<Trip> Trips() => Draw(2_000, (id, random) =>
        {
            var km = 20 * random.NextDouble();
            return new Trip(id, km, (60 + (120 * km)) * (0.5 + random.NextDouble()));
        });

    private static IReadOnlyList<Player> Players(int count) => Draw(count, (id, random) =>
        {
            var hours = 20 * random.NextDouble();
            var platform = (Platform)random.Next(3);
            var risk = 1 / (1 + Math.Exp(hours - (platform is Platform.Phone ? 12 : 7)));
            return new Player(id, random.Next(1, 60), hours, platform, random.NextDouble() < risk);
        });

    private Task<TrainedModel<Trip, double>> TrainAsync(
        string name,
        IEnumerable<Trip> trips,
        TrainingOptions<Trip>? options = null
    ) => Http.TrainAsync(trips, trip => trip.Time, name, options, Cancel);

    private Task<TrainedModel<Player, bool>> TrainAsync(
        string name,
        IEnumerable<Player> players,
        TrainingOptions<Player>? options = null
    ) => Grains.TrainAsync(players, player => player.Churned, name, options, Cancel);

    private sealed record Trip(int Id, double Km, double Time);

    private sealed record Player(int Id, int Level, double Hours, Platform Platform, bool Churned);
}
