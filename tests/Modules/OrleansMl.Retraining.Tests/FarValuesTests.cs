using OrleansMl.Retraining.Core.Screens;

namespace OrleansMl.Retraining.Tests;

public sealed class FarValuesTests
{
    private static readonly double[] Narrow = [7, 9, 10, 11, 13, double.NaN];
    private static readonly double[] HeavyTail = [0, 1, 2, 5, 400];

    [Theory]
    [InlineData(new[] { 10, 9_000, 11_000, 12_000.0 }, "unit_change", new[] { 1, 2, 3 })]
    [InlineData(new[] { 0.09, 0, 0.11, 0.12 }, "unit_change", new[] { 0, 2, 3 })]
    [InlineData(new[] { 10, 130, 9_000, double.NaN }, "implausible_inputs", new[] { 2 })]
    [InlineData(new[] { 1e30, 2e30, 3e30 }, "implausible_inputs", new[] { 0, 1, 2 })]
    public void Values_in_another_order_of_magnitude_are_found(
        double[] added,
        string cause,
        int[] rows
    ) =>
        Assert.Equal(
            rows.Select(row => (row, cause)),
            FarValues.Find("x", Narrow, added).Select(each => (each.Row, each.Reason.Cause))
        );

    [Fact]
    public void A_heavy_tail_may_exceed_its_record_by_far() =>
        Assert.Empty(FarValues.Find("x", HeavyTail, [40_000, 90_000, 1e6, 1e-9]));

    [Fact]
    public void A_placeholder_is_left_to_the_check_of_blocks() =>
        Assert.Empty(FarValues.Find("x", Narrow, [-9_999, -9_999, 10, -9_999]));
}
