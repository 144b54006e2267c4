using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Services.Training;

namespace OrleansMl.Core.Tests.Training;

public sealed class TrainingStartsTests
{
    [Theory]
    [InlineData(FeatureType.Loss)]
    [InlineData(FeatureType.CausalLm)]
    [InlineData(FeatureType.Vector)]
    public async Task New_output_types_wait_for_the_end_of_a_rolling_upgrade(FeatureType type)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var upgrade = new Upgrade();
        var starts = new TrainingStarts(null!, null!, null!, null!, upgrade);

        await starts.RequireSupportAsync([FeatureType.Category], cancellationToken);
        await Assert.ThrowsAsync<ConflictException>(() =>
            starts.RequireSupportAsync([type], cancellationToken)
        );

        await upgrade.FinishAsync(cancellationToken);
        await starts.RequireSupportAsync([type], cancellationToken);
    }

    private sealed class Upgrade : IClusterUpgrade
    {
        private bool _isOpen = true;

        public Task<bool> IsOpenAsync(CancellationToken cancellationToken) =>
            Task.FromResult(_isOpen);

        public Task FinishAsync(CancellationToken cancellationToken)
        {
            _isOpen = false;
            return Task.CompletedTask;
        }
    }
}
