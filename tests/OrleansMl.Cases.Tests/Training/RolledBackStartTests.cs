using System.Globalization;
using OrleansMl.Client;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Cases.Tests.Training;

public sealed class RolledBackStartTests(CasesSilo silo) : IDisposable
{
    private const string Model = "rolled-back";
    private const string Code = "rolled_back_start";

    private readonly OrleansMlClient _client = new(new() { Endpoints = [silo.Address] });

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task A_run_warns_if_its_start_or_an_ancestor_was_rolled_back_and_has_not_served_since()
    {
        var rows = Enumerable
            .Range(0, 200)
            .Select(i => string.Create(CultureInfo.InvariantCulture, $"{i},{(2 * i) + (i % 7)}"));
        await File.WriteAllLinesAsync(silo.Scratch($"{Model}.csv"), ["x,y", .. rows], Token);
        (await silo.Oml("dataset", "import", Model, silo.Scratch($"{Model}.csv"))).Done();
        await TrainAsync(start: null);
        await MoveChampionAsync(1);
        await TrainAsync("latest");
        await MoveChampionAsync(2);
        Assert.Null(await CheckAsync("latest"));

        await MoveChampionAsync(1);
        var warning = Assert.Single((await TrainAsync("latest")).Warnings!, each =>
            each.Code == Code
        );

        Assert.StartsWith($"{Model}@2 was rolled back", warning.Message, StringComparison.Ordinal);
        Assert.Contains($"{Model}@champion", warning.Message, StringComparison.Ordinal);
        Assert.StartsWith(
            $"{Model}@3 descends from {Model}@2",
            await CheckAsync("latest"),
            StringComparison.Ordinal
        );
        Assert.Null(await CheckAsync("champion"));
        Assert.Null(await CheckAsync("2"));

        await MoveChampionAsync(3);
        Assert.Null(await CheckAsync("latest"));

        // A canary that is rolled back never had the alias, and its policy may be long gone.
        await TrainAsync("latest");
        await SetPolicyAsync("""{"traffic":{"canary":{"version":"4"}}}""");
        (await silo.Oml("model", "traffic", "rollback", Model)).Done();
        await SetPolicyAsync("""{"traffic":null}""");
        Assert.StartsWith(
            $"{Model}@4 was rolled back",
            await CheckAsync("latest"),
            StringComparison.Ordinal
        );
    }

    private static string Configure(string? start) =>
        $$"""
            model: {{Model}}
            dataset: {{Model}}
            combiner: { type: linear }
            input_features: [{ name: x, type: number }]
            output_features: [{ name: y, type: number }]
            {{(start is null ? "" : $"start_from: {Model}@{start}")}}
            """;

    private async Task<TrainingRunSnapshot> TrainAsync(string? start)
    {
        var run = await _client.Runs.SubmitAsync(Configure(start), null, Token);
        return await _client.Runs.WaitAsync(run.Id, Token);
    }

    private async Task<string?> CheckAsync(string start)
    {
        var check = await _client.Runs.CheckAsync(Configure(start), Token);
        return check.Notes.SingleOrDefault(note =>
            note.Contains("rolled back", StringComparison.Ordinal)
        );
    }

    private async Task MoveChampionAsync(int version) =>
        (await silo.Oml("model", "alias", Model, "champion", $"{version}")).Done();

    private async Task SetPolicyAsync(string json)
    {
        var file = silo.Scratch($"{Model}.json");
        await File.WriteAllTextAsync(file, json, Token);
        (await silo.Oml("model", "serving", Model, file)).Done();
    }
}
