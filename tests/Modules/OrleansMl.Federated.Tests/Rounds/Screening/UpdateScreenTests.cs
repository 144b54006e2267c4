using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core.Rounds.FixedPoint;
using OrleansMl.Federated.Core.Rounds.Screening;

namespace OrleansMl.Federated.Tests.Rounds.Screening;

public sealed class UpdateScreenTests
{
    private static readonly UpdateMetadata Facts = new() { Examples = 10, Steps = 3 };

    [Fact]
    public void Without_limits_any_finite_update_is_accepted_unchanged()
    {
        var verdict = new UpdateScreen(new ScreeningSpec()).Screen(
            Facts,
            Norm(1e30),
            cosine: -1,
            medianNorm: 1,
            lossRatio: 1e9
        );

        Assert.Null(verdict.Refusal);
        Assert.Equal(1, verdict.Factor);
    }

    [Fact]
    public void A_longer_update_is_scaled_to_the_limit_or_rejected()
    {
        var spec = new ScreeningSpec { MaxNorm = 2 };
        var rejecting = new UpdateScreen(spec with { Clip = OversizedUpdate.Refuse });

        Assert.Equal(1, new UpdateScreen(spec).Screen(Facts, Norm(2)).Factor);
        Assert.Equal(0.25, new UpdateScreen(spec).Screen(Facts, Norm(8)).Factor);
        Assert.Null(rejecting.Screen(Facts, Norm(2)).Refusal);
        Assert.Equal(UpdateRefusals.Norm, rejecting.Screen(Facts, Norm(8)).Refusal);
    }

    [Fact]
    public void Each_limit_rejects_only_the_updates_that_exceed_it()
    {
        var screen = new UpdateScreen(
            new ScreeningSpec
            {
                OutlierFactor = 3,
                MinCosine = 0.1,
                MaxLossRatio = 1.5,
            }
        );

        Assert.Null(screen.Screen(Facts, Norm(3), 0.1, 1, 1.5).Refusal);
        Assert.Null(screen.Screen(Facts, Norm(3)).Refusal);
        Assert.Equal(UpdateRefusals.Norm, screen.Screen(Facts, Norm(3.01), 0.1, 1, 1.5).Refusal);
        Assert.Equal(UpdateRefusals.Cosine, screen.Screen(Facts, Norm(3), 0.09, 1, 1.5).Refusal);
        Assert.Equal(UpdateRefusals.Loss, screen.Screen(Facts, Norm(3), 0.1, 1, 1.51).Refusal);
        Assert.Equal(
            UpdateRefusals.Loss,
            screen.Screen(Facts, Norm(3), 0.1, 1, double.NaN).Refusal
        );
    }

    [Fact]
    public void Impossible_updates_and_metadata_are_rejected()
    {
        var screen = new UpdateScreen(new ScreeningSpec());

        Assert.Equal(
            UpdateRefusals.NotFinite,
            screen.Screen(Facts, new VectorStatistics(false, 0, 0)).Refusal
        );
        UpdateMetadata[] impossible =
        [
            Facts with
            {
                Examples = 0,
            },
            Facts with
            {
                Steps = -1,
            },
            Facts with
            {
                Loss = double.PositiveInfinity,
            },
            Facts with
            {
                Metrics = new Dictionary<string, double> { ["accuracy"] = double.NaN },
            },
        ];
        Assert.All(impossible, facts =>
            Assert.Equal(UpdateRefusals.Facts, screen.Screen(facts, Norm(1)).Refusal)
        );
    }

    private static VectorStatistics Norm(double norm) => new(true, (float)norm, norm * norm);
}
