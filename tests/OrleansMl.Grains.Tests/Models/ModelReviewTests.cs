using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Serving;

namespace OrleansMl.Grains.Tests.Models;

public sealed class ModelReviewTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private readonly string _model = shared.NewName();

    private IModelGrain Model => shared.Cluster.Model(_model);

    [Fact]
    public async Task Callers_get_only_versions_that_someone_else_has_approved()
    {
        await RegisterAsync("c1");
        var pinned = await Model.SetReviewAsync(
            new ReviewRules { IsRequired = true },
            "root",
            GrainCluster.Cancel
        );
        // Nobody has approved the newest, which calls would go to without the alias.
        Assert.Equal(1, pinned.Aliases["champion"]);
        await RegisterAsync("c2");
        Assert.Equal(VersionStage.Experiment, (await SeeAsync()).StageOf(2));

        await Assert.ThrowsAsync<ConflictException>(() => MoveAsync(2));
        await Assert.ThrowsAsync<ConflictException>(() => MoveAsync(null));
        await Assert.ThrowsAsync<NotFoundException>(() => DecideAsync(2, true, "bob"));
        await Model.ProposeAsync(2, "better in the north", "ann", GrainCluster.Cancel);
        Assert.Equal(VersionStage.Candidate, (await SeeAsync()).StageOf(2));
        var own = await Assert.ThrowsAsync<ConflictException>(() => DecideAsync(2, true, "ann"));
        Assert.Contains("someone else must approve it", own.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ConflictException>(() => MoveAsync(2));

        await DecideAsync(2, true, "bob");
        var moved = await MoveAsync(2);

        Assert.Equal(VersionStage.Production, moved.StageOf(2));
        Assert.Equal(VersionStage.Retired, moved.StageOf(1));
        // Rolling back to a previously served version needs no approval.
        Assert.Equal(1, (await MoveAsync(1)).Aliases["champion"]);
    }

    [Fact]
    public async Task A_promotion_rule_only_proposes_when_approval_is_required_and_only_the_owner_decides()
    {
        await RegisterAsync("c1");
        await Model.SetReviewAsync(
            new ReviewRules { IsRequired = true, Owner = "ann" },
            "root",
            GrainCluster.Cancel
        );

        var version = await RegisterAsync("c2", "accuracy >= 0.5");
        var model = await SeeAsync();

        Assert.False(version.Promotion!.Promoted);
        Assert.StartsWith("the version is awaiting approval", version.Promotion.Reason);
        Assert.Contains(shared.Cluster.Audit.Records, record =>
            record.Action == "model.propose" && record.Subject == $"model/{_model}"
        );
        Assert.Equal(1, model.Aliases["champion"]);
        Assert.Equal(2, Assert.Single(model.Proposals).Version);
        var other = await Assert.ThrowsAsync<ConflictException>(() => DecideAsync(2, false, "bob"));
        Assert.Contains("'ann'", other.Message, StringComparison.Ordinal);
        await DecideAsync(2, false, "ann");
        Assert.Equal(VersionStage.Experiment, (await SeeAsync()).StageOf(2));
        await Assert.ThrowsAsync<ConflictException>(() => DecideAsync(2, true, "ann"));

        await Model.ProposeAsync(2, "", "ann", GrainCluster.Cancel);
        var own = await Assert.ThrowsAsync<ConflictException>(() => DecideAsync(2, true, "ann"));
        Assert.Contains("oml model decline", own.Message, StringComparison.Ordinal);
    }

    private async Task<ModelSnapshot> SeeAsync() => (await Model.GetAsync(GrainCluster.Cancel))!;

    private Task<ModelVersionSnapshot> RegisterAsync(string command, params string[] rules) =>
        Model.RegisterVersionAsync(
            TestModels.Registration(command, 0.93, rules),
            GrainCluster.Cancel
        );

    private Task<ModelSnapshot> DecideAsync(int version, bool isApproved, string by) =>
        Model.DecideAsync(version, isApproved, "", by, GrainCluster.Cancel);

    private Task<ModelSnapshot> MoveAsync(int? version) =>
        Model.MoveAliasAsync(
            new AliasMove
            {
                CommandId = $"{Guid.NewGuid():N}",
                Alias = "champion",
                Version = version,
            },
            GrainCluster.Cancel
        );
}
