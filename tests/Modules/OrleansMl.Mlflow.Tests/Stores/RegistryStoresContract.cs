using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Evaluation;
using OrleansMl.Mlflow.Stores;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Mlflow.Tests.Stores;

public abstract class RegistryStoresContract(DatabaseProvider provider, PostgresServer postgres)
    : DatabaseTest(provider, postgres)
{
    [Fact]
    public async Task Exactly_the_indexed_files_are_listed_and_protected_from_garbage_collection()
    {
        var (files, run, other) = (Get<ITrackedFiles>(), FileRoot.OfRun("a"), FileRoot.OfRun("b"));
        await files.PutAsync(
            run,
            "shop.",
            [File("😀/a", 1), File("😀/b/c", 2), File("😀0", 3)],
            Token
        );
        await files.PutAsync(other, "", [File("😀/a", 2)], Token);
        await files.PutAsync(run, "shop.", [File("😀/a", 4)], Token);
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            files.PutAsync(run, "shop.", [File("new", 5), File("😀0/x", 5)], Token)
        );

        Assert.Equal(
            [new("a", 4), new FolderEntry("b", null)],
            await files.ListAsync(run, "😀", Token)
        );
        Assert.Equal([File("a", 4), File("b/c", 2)], await files.ListAllAsync(run, "😀", Token));
        await files.DeleteAsync(run, "😀", Token);

        Assert.Equal([new FolderEntry("😀0", 3)], await files.ListAsync(run, "", Token));
        var unreferenced = await Get<IArtifactReferences>()
            .FindUnreferencedAsync([Id(1), Id(2), Id(3), Id(4), Id(5)], Token);
        Assert.True(unreferenced.SetEquals([Id(1), Id(4), Id(5)]));
    }

    [Fact]
    public async Task Names_stay_unique_and_concurrent_changes_are_all_kept()
    {
        var (registry, logged) = (Get<IRegistryStore>(), Get<ILoggedModelStore>());
        Assert.True(await registry.TryAddAsync(new("a", "A", 1, 1), Token));
        Assert.True(await registry.TryAddAsync(new("a-2", "a", 1, 1), Token));
        Assert.False(await registry.TryAddAsync(new("a-3", "A", 1, 1), Token));
        Assert.Null(await registry.UpdateAsync("a-2", model => model with { Name = "A" }, Token));
        await logged.AddAsync(new("m-1", 7, "model", "", 1), Token);

        await Task.WhenAll(
            Enumerable
                .Range(0, 8)
                .Select(async key =>
                {
                    await registry.UpdateAsync(
                        "a",
                        model => model with { Tags = model.Tags.Add($"K{key}", "") },
                        Token
                    );
                    await registry.UpdateVersionsAsync(
                        [new("a", 1, 1, 1)],
                        version => version with { Tags = version.Tags.Add($"K{key}", "") },
                        Token
                    );
                    await logged.UpdateAsync(
                        "m-1",
                        model => model with { Tags = model.Tags.Add($"K{key}", "") },
                        Token
                    );
                })
        );

        Assert.Equal(8, (await registry.FindByNameAsync("A", Token))!.Tags.Count);
        Assert.Equal(8, Assert.Single(await registry.ListVersionsAsync(["a"], Token)).Tags.Count);
        Assert.Equal(8, Assert.Single(await logged.ListAsync(7, Token)).Tags.Count);
        Assert.Equal(
            ["a", "a-2"],
            (await registry.ListAsync(Token)).Select(model => model.Model).Order()
        );
    }

    [Fact]
    public async Task Concurrent_evaluation_records_and_scorers_are_all_kept_until_their_project_is_purged()
    {
        var (datasets, scorers) = (Get<IEvaluationDatasetStore>(), Get<IScorerStore>());
        var experiment = await Get<ITrackingStore>().GetDefaultExperimentAsync("shop", Token);
        await datasets.AddAsync(new("d-1", "shop", "questions", 1, 1), Token);

        await Task.WhenAll(
            Enumerable
                .Range(1, 4)
                .Select(async number =>
                {
                    await datasets.UpsertRecordsAsync(
                        "d-1",
                        [Record(0, $"tag{number}"), Record(number, "own")],
                        Token
                    );
                    await scorers.RegisterAsync(experiment.Id, "tone", "{}", Token);
                })
        );

        var first = await datasets.ReadRecordsAsync("d-1", 0, 2, Token);
        var shared = JsonNode.Parse(first.Items[0])!;
        Assert.Equal(4, shared["tags"]!.AsObject().Count);
        Assert.Equal(
            1,
            await datasets.DeleteRecordsAsync("d-1", [$"{shared["dataset_record_id"]}"], Token)
        );
        Assert.Equal(
            3,
            (await datasets.ReadRecordsAsync("d-1", first.NextOffset!.Value, 9, Token)).Items.Count
        );
        Assert.Equal(4, Assert.Single(await datasets.ListAsync(["shop"], Token)).RecordCount);
        Assert.True(await scorers.DeleteAsync(experiment.Id, "tone", 4, Token));
        Assert.Equal(3, Assert.Single(await scorers.ListLatestAsync(experiment.Id, Token)).Version);

        await Get<ITrackingRetention>().PurgeProjectAsync("shop", Token);

        Assert.Null(await datasets.FindAsync("d-1", Token));
        Assert.Empty((await datasets.ReadRecordsAsync("d-1", 0, 9, Token)).Items);
        Assert.Empty(await scorers.ListVersionsAsync(experiment.Id, "tone", Token));

        static JsonObject Record(int input, string tag) =>
            new()
            {
                ["inputs"] = new JsonObject { ["n"] = input },
                ["tags"] = new JsonObject { [tag] = "" },
            };
    }

    private static ArtifactId Id(int number) => ArtifactId.Of(BitConverter.GetBytes(number));

    private static TrackedFile File(string path, int number) => new(path, Id(number), number);
}
