using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Tests.Serving;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Core.Tests.Scoring;

public sealed class ScoringPlannerTests
{
    private readonly FakeModelSource _models = new();
    private readonly ScoringPlanner _planner;

    public ScoringPlannerTests()
    {
        _models.Add("churn", latest: 1);
        _planner = new(
            _models,
            new ModelSignatures(_models),
            new BulkCompute(null!, null!, TimeProvider.System)
        );
    }

    [Fact]
    public async Task A_newly_registered_version_is_the_latest()
    {
        Assert.Equal(new ModelVersionId("churn", 1), await ResolveAsync("latest"));

        _models.Add("churn", latest: 2);

        Assert.Equal(new ModelVersionId("churn", 2), await ResolveAsync("latest"));
    }

    [Fact]
    public async Task A_repeated_submission_keeps_the_original_version_unless_it_names_another()
    {
        _models.Add("churn", latest: 3);
        var known = new InferenceJobSnapshot
        {
            Id = "job",
            Phase = InferenceJobPhase.Running,
            Spec = new() { Model = new("churn", 2), Rows = 1 },
        };

        Assert.Equal(2, (await ResolveAsync("latest", known)).Version);
        Assert.Equal(1, (await ResolveAsync("1", known)).Version);
    }

    [Fact]
    public async Task A_reference_that_resolves_to_no_version_is_rejected()
    {
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            _planner.ResolveAsync("No Name", "", null, TestContext.Current.CancellationToken)
        );
        await Assert.ThrowsAsync<NotFoundException>(() =>
            _planner.ResolveAsync("none", "", null, TestContext.Current.CancellationToken)
        );
        await Assert.ThrowsAsync<NotFoundException>(() => ResolveAsync("champion"));
    }

    private Task<ModelVersionId> ResolveAsync(
        string reference,
        InferenceJobSnapshot? known = null
    ) => _planner.ResolveAsync("churn", reference, known, TestContext.Current.CancellationToken);
}
