using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Tests.Jobs;

namespace OrleansMl.Federated.Tests.Updates;

public sealed class RoundPrivacyTests
{
    private const int Size = 100;
    private const double Rate = 0.2;

    [Theory]
    [InlineData(40, 80, 50)]
    [InlineData(41, 81, 50.5)]
    [InlineData(40, 81, 49.5)]
    [InlineData(100, 100, 100)]
    public void One_device_changes_the_unclipped_count_by_a_half_and_missing_devices_are_neutral(
        int unclipped,
        int updates,
        double expected
    )
    {
        var next = RoundPrivacy.Of(Request())!.NextClip(unclipped, updates);

        // Inverts next = clip * exp(-rate * (count / size - quantile)), with clip 1 and quantile 0.5.
        Assert.Equal(expected, Size * (0.5 - (Math.Log(next) / Rate)), 0.01);
    }

    [Fact]
    public void The_clip_stays_when_the_devices_that_report_match_the_quantile()
    {
        var next = RoundPrivacy.Of(Request(quantile: 0.9))!.NextClip(72, 80);

        Assert.Equal(1, next, 1e-4);
    }

    private static CombineRound Request(double quantile = 0.5) =>
        new()
        {
            Spec = JobWorld.Spec("phones") with
            {
                Cohort = new CohortSpec { Size = Size, Quorum = 80 },
                Privacy = new PrivacySpec
                {
                    Type = PrivacyKind.Central,
                    Epsilon = 100,
                    Noise = 1,
                    // Negligible noise, so that the count can be read back.
                    Adaptive = new AdaptiveClipSpec
                    {
                        Quantile = quantile,
                        Rate = Rate,
                        CountNoise = 1e-4,
                    },
                },
            },
            Round = new RoundPlan
            {
                Job = "phones",
                Round = 1,
                Plan = new DevicePlan { Revision = 1, Model = ScriptedWork.Model },
                Base = ScriptedWork.Artifact("weights"),
                BaseBytes = 100,
                Layout = ScriptedWork.Artifact("layout"),
                Leaves = 1,
                Size = Size,
                Target = Size,
                Quorum = 80,
                OpenedAt = DateTimeOffset.UnixEpoch,
                Deadline = DateTimeOffset.UnixEpoch.AddMinutes(10),
                ClipNorm = 1,
            },
            Leaves = [],
            Start = new ModelVersionId("fashion", 1),
        };
}
