using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Comparisons;

namespace OrleansMl.Core.Tests.Comparisons;

public sealed class ServingGateTests
{
    private static readonly ModelSnapshot Model = new()
    {
        Name = "churn",
        LatestVersion = 5,
        Aliases = new Dictionary<string, int> { ["champion"] = 2 },
    };

    private static readonly CanaryStatus Canary = new()
    {
        Phase = CanaryPhase.Running,
        Stable = 2,
        Candidate = 3,
        Step = 1,
        Share = 0.5,
        Since = default,
    };

    [Fact]
    public void Approval_binds_the_champion_but_not_the_aliases_of_reviewers()
    {
        var gate = new ServingGate(Model with { Review = new() { IsRequired = true } });

        // The champion's own move may have left the history.
        Assert.True(gate.MayServe(2));
        Assert.Throws<ConflictException>(() => gate.Require(Move(3)));
        Assert.Throws<ConflictException>(() => gate.Require(Move(null)));
        gate.Require(Move(3) with { Alias = "staging" });
        Assert.Throws<ConflictException>(() =>
            gate.Require(Command(CanaryAction.Advance), Canary, experiment: 7)
        );
        gate.Require(Command(CanaryAction.RollBack), Canary, experiment: 7);
    }

    [Fact]
    public void Only_a_persons_move_to_an_earlier_version_suspends()
    {
        var gate = new ServingGate(Model);

        Assert.Equal(2, gate.FindUndone(Move(1)));
        Assert.Null(gate.FindUndone(Move(2)));
        Assert.Null(gate.FindUndone(Move(null)));
        Assert.Null(gate.FindUndone(Move(1) with { IsAutomatic = true }));
        Assert.Null(gate.FindUndone(Move(1) with { Resume = true }));
        Assert.Null(gate.FindUndone(Move(1) with { Alias = "staging" }));
    }

    [Fact]
    public void A_first_champion_is_a_rollback_only_from_a_version_that_a_job_keeps_replacing()
    {
        var gate = new ServingGate(Model with { Aliases = new Dictionary<string, int>() });
        var imported = new ModelVersionSnapshot
        {
            Id = new("churn", 5),
            Onnx = ArtifactId.Of([1]),
            Signature = new() { Inputs = [], Outputs = [] },
            Lineage = new(),
            CreatedAt = default,
        };
        var federated = imported with
        {
            Lineage = new() { Parent = new("churn", 4), Source = "federated/phones/7" },
        };

        Assert.Null(gate.FindUndone(Move(4), imported));
        Assert.Equal(5, gate.FindUndone(Move(4), federated));
    }

    [Fact]
    public void A_suspension_binds_only_automatic_promotions_to_its_alias()
    {
        var rollback = new AliasChange
        {
            Alias = "champion",
            From = 4,
            To = 2,
        };
        var gate = new ServingGate(Model with { Suspensions = [rollback] });

        Assert.Throws<ConflictException>(() => gate.Require(Move(5) with { IsAutomatic = true }));
        gate.Require(Move(5));
        gate.Require(Move(1) with { IsAutomatic = true });
        gate.Require(Move(5) with { IsAutomatic = true, Alias = "staging" });
    }

    [Theory]
    [InlineData(4, null, null)]
    [InlineData(3, 6, null)]
    [InlineData(3, 7, 0)]
    public void A_canary_that_is_not_as_the_caller_saw_it_is_a_conflict(
        int candidate,
        int? experiment,
        int? step
    )
    {
        var gate = new ServingGate(Model);
        var command = Command(CanaryAction.Promote) with
        {
            Expected = candidate,
            ExpectedExperiment = experiment,
            ExpectedStep = step,
        };

        Assert.Throws<ConflictException>(() => gate.Require(command, Canary, experiment: 7));
        gate.Require(
            command,
            Canary with
            {
                Candidate = candidate,
                Step = step ?? 1,
            },
            experiment ?? 7
        );
    }

    private static AliasMove Move(int? version) =>
        new()
        {
            CommandId = "move",
            Alias = "champion",
            Version = version,
        };

    private static CanaryCommand Command(CanaryAction action) =>
        new() { CommandId = "command", Action = action };
}
