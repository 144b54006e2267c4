using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Jobs;
using OrleansMl.Federated.Selection;
using OrleansMl.Federated.Submission;
using OrleansMl.Federated.Tests.Jobs;

namespace OrleansMl.Federated.Tests.Updates;

public sealed class RoundPlansTests
{
    [Theory]
    // Five percent of the cohort may collude, and all colluding devices may be among the quorum of 80.
    [InlineData(100, 75)]
    [InlineData(400, 60)]
    [InlineData(2_000, 1)]
    public void The_honest_devices_of_a_poisson_cohort_add_all_of_the_noise(int sampled, int honest)
    {
        var spec = JobWorld.Spec("phones") with
        {
            Cohort = new CohortSpec
            {
                Selection = CohortSelection.Poisson,
                Rate = 0.1,
                Size = 100,
                Overprovision = 1,
                Quorum = 80,
            },
            Privacy = new PrivacySpec
            {
                Type = PrivacyKind.Central,
                Epsilon = 8,
                Noise = 1.1,
            },
            Secure = new SecureSpec { Adversaries = 0.05 },
        };

        var round = Plan(spec, sampled);

        Assert.Equal(1.1, round.Plan.Privacy!.Noise * Math.Sqrt(honest), 1e-12);
    }

    [Fact]
    public void A_job_that_was_read_from_storage_does_not_limit_its_steps_to_one_epoch()
    {
        var spec = JobWorld.Spec("phones") with
        {
            Work = new() { Epochs = null, Steps = 50 },
        };
        var stored = JsonSerializer.SerializeToElement(spec, ContractsJson.Options);

        var work = Plan(
            stored.Deserialize<FederatedSpec>(ContractsJson.Options)!,
            sampled: 10
        ).Plan.Work!;

        Assert.Equal((null, 50), (work.Epochs, work.Steps));
    }

    internal static RoundPlan Plan(FederatedSpec spec, int sampled)
    {
        var weights = ScriptedWork.Artifact("first weights");
        var state = new FederatedJobState
        {
            Spec = spec,
            Bases = [weights],
            Start = new PreparedModel
            {
                Start = spec.Model.Start!.Value,
                Base = weights,
                BaseBytes = 100,
                Layout = ScriptedWork.Artifact("layout"),
                Model = ScriptedWork.Model,
                Elements = 2,
            },
        };
        long[] members = [.. Enumerable.Range(1, sampled).Select(i => (long)i)];
        var cohort = new Cohort(null, members, 10 * sampled);

        return RoundPlans.Make(state, 1, seed: 7, cohort, leaves: 1, DateTimeOffset.UnixEpoch);
    }
}
