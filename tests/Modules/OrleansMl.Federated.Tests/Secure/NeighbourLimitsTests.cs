using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Secure;

public sealed class NeighbourLimitsTests
{
    /// <summary>
    /// Degrees and largest thresholds that the tests of google-parfait/federated-compute (graph_parameter_finder_test.cc) give for the same
    /// bound with 40 and 20 bits.
    /// </summary>
    [Theory]
    [InlineData(100, 0.45, 0.45, 92, 46)]
    [InlineData(1_000, 0.45, 0.45, 822, 417)]
    [InlineData(100, 0.33, 0.33, 68, 34)]
    [InlineData(1_000, 0.33, 0.33, 286, 150)]
    [InlineData(10_000, 0.33, 0.33, 422, 221)]
    [InlineData(100, 0.05, 0.33, 28, 6)]
    [InlineData(1_000, 0.05, 0.33, 72, 24)]
    [InlineData(10_000, 0.05, 0.33, 86, 29)]
    [InlineData(100, 0.33, 0.05, 34, 29)]
    [InlineData(1_000, 0.33, 0.05, 78, 60)]
    [InlineData(10_000, 0.33, 0.05, 92, 70)]
    public void The_bound_gives_the_published_degrees(
        int clients,
        double adversaries,
        double dropouts,
        int degree,
        int threshold
    )
    {
        var limits = NeighbourLimits.FindSparse(clients, adversaries, dropouts)!.Value;
        Assert.Equal(degree, limits.Degree);
        Assert.InRange(limits.Threshold, 2, threshold);
    }

    [Fact]
    public void With_few_devices_all_are_neighbors_and_the_threshold_is_more_than_half()
    {
        Assert.Equal(new NeighbourLimits(2, 2), NeighbourLimits.Curious(3, 0.05, 0.33));
        Assert.Equal(new NeighbourLimits(49, 25), NeighbourLimits.Curious(50, 0.05, 0.33));
        Assert.Equal(new NeighbourLimits(72, 24), NeighbourLimits.Curious(1_000, 0.05, 0.33));
    }

    [Theory]
    [InlineData(4, 3)]
    [InlineData(100, 67)]
    [InlineData(500, 333)]
    public void Against_a_malicious_server_two_thirds_of_the_devices_must_agree(
        int clients,
        int threshold
    ) => Assert.Equal(new NeighbourLimits(clients - 1, threshold), NeighbourLimits.Active(clients));

    [Theory]
    [InlineData(1, 0.1, 0.1)]
    [InlineData(100, 0.5, 0.5)]
    [InlineData(100, double.NaN, 0.1)]
    [InlineData(100, -0.1, 0.1)]
    public void Numbers_outside_their_range_are_rejected(
        int clients,
        double adversaries,
        double dropouts
    ) =>
        Assert.Throws<ArgumentOutOfRangeException>(() =>
            NeighbourLimits.Curious(clients, adversaries, dropouts)
        );
}
