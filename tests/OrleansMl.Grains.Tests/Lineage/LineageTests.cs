using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Tests.Datasets;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Serving;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;
using OrleansMl.TestSupport.Artifacts;

namespace OrleansMl.Grains.Tests.Lineage;

public sealed class LineageTests
{
    private static CancellationToken Cancel => GrainCluster.Cancel;

    [Fact]
    public async Task Lineage_leads_back_to_the_files_of_a_version_and_forward_to_what_was_derived_from_it()
    {
        await using var cluster = await GrainCluster.StartAsync();
        var file = TestModels.Artifact("upload");
        await cluster
            .Dataset("fashion")
            .CommitAsync(
                TestDatasets.Spending("a") with
                {
                    Origin = new DatasetOrigin { Hash = "h", Files = [file] },
                },
                Cancel
            );
        var trained = TestModels.Registration("c1") with
        {
            Lineage = new ModelLineage { Dataset = new DatasetVersionId("fashion", 1) },
        };
        await cluster.Model("churn").RegisterVersionAsync(trained, Cancel);
        await cluster
            .Model("next")
            .RegisterVersionAsync(
                trained with
                {
                    CommandId = "c2",
                    Lineage = new ModelLineage { Parent = new ModelVersionId("churn", 1) },
                },
                Cancel
            );
        var derivations = new Derivations(cluster.Catalog);

        var back = await derivations.FollowAsync("model/next@1", forwards: false, Cancel);
        var on = await derivations.FollowAsync($"file/{file.Hex}", forwards: true, Cancel);

        Assert.Equal(
            [("model/next@1", "rounds"), ("model/churn@1", "import"), ("data/fashion@1", "import")],
            back.Steps.Select(step => (step.Made, step.Operation))
        );
        Assert.Equal(
            ["data/fashion@1", "model/churn@1", "model/next@1"],
            on.Steps.Select(step => step.Made)
        );
        Assert.Equal("data/fashion@1", (await derivations.FindAsync("h", Cancel))!.Made);
    }

    [Fact]
    public async Task An_identical_task_reuses_the_result_unless_a_rerun_is_requested()
    {
        await using var cluster = await GrainCluster.StartAsync(services =>
        {
            services.AddSingleton<IArtifactStore, FolderArtifacts>();
            services.AddWork<Doubling>("doubling");
        });
        var spec = new WorkSpec { Kind = "doubling", Document = "number: 21" };

        var first = await DoAsync("a", spec);
        var found = await DoAsync("b", spec);
        var again = await DoAsync("c", spec with { Again = true });
        var other = await DoAsync("d", spec with { Document = "number: 22" });

        Assert.Equal((null, 1), (first.ReusedFromId, first.Attempt));
        Assert.Equal(("a", 0, first.Result), (found.ReusedFromId, found.Attempt, found.Result));
        Assert.Equal((null, 1, first.Result), (again.ReusedFromId, again.Attempt, again.Result));
        Assert.Equal((null, """{"number":44}"""), (other.ReusedFromId, other.Result));

        async Task<WorkSnapshot> DoAsync(string id, WorkSpec ask)
        {
            var grain = cluster.Grains.GetGrain<IWorkGrain>(id);
            await grain.SubmitAsync(ask, Cancel);
            return await cluster.DriveAsync(EndAsync(grain));
        }
    }

    private static async Task<WorkSnapshot> EndAsync(IWorkGrain work)
    {
        var seen = (await work.GetAsync(Cancel))!;
        while (!WorkStateMachine.HasEnded(seen.Phase))
            seen = (await work.WaitAsync(seen.Revision, Cancel))!;
        return seen;
    }

    public sealed record Doubled
    {
        [Key("The number.")]
        [Range(0, 100)]
        public required int Number { get; init; }
    }

    private sealed class Doubling : IWork<Doubled, Doubled>, IDerivedWork<Doubled, Doubled>
    {
        public Task<Doubled> RunAsync(WorkContext<Doubled, Doubled> work, CancellationToken stop) =>
            Task.FromResult(new Doubled { Number = 2 * work.Document.Number });

        public Task<IReadOnlyList<string>> FindInputsAsync(
            Doubled document,
            CancellationToken cancellationToken
        ) => Task.FromResult<IReadOnlyList<string>>([]);
    }
}
