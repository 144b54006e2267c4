using OrleansMl.Hosting.Training;

namespace OrleansMl.Silo.Tests.Training;

public sealed class TrialSlotsTests
{
    [Theory]
    [InlineData(1, 8, 32, 7)]
    [InlineData(1, 8, 9, 3)]
    [InlineData(4, 2, 32, 0)]
    [InlineData(0, 8, 32, 0)]
    [InlineData(1, 8, 0, 0)]
    public void Trials_use_unassigned_cores_as_far_as_memory_allows(
        int slots,
        int cores,
        long gibibytes,
        int spare
    ) =>
        Assert.Equal(
            new TrialSlots(spare, slots + spare),
            TrialSlots.Of(slots, cores, gibibytes << 30)
        );
}
