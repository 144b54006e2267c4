using OrleansMl.Contracts;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Services.Training;
using OrleansMl.Testing.Operations;

namespace OrleansMl.Grains.Tests.Training;

public sealed class ModelUpgradeGateTests
{
    private const string Quantile = """
        model: m
        dataset: d
        input_features: [{ name: x, type: number }]
        output_features: [{ name: y, type: number, loss: { type: quantile, share: 0.9 } }]
        """;

    [Theory]
    [InlineData("trainer: { early_stopping: { metric: pinball } }")]
    [InlineData("promotion: { when: ['pinball < 2'] }")]
    [InlineData("promotion: { when: ['covered > 0.85'] }")]
    [InlineData(
        "model_type: ensemble\nmembers: [{ model_type: trees }, { trainer: { early_stopping: { metric: pinball } } }]"
    )]
    public async Task A_quantile_metric_is_rejected_until_the_upgrade_is_finished(string setting)
    {
        var upgrade = new MemoryUpgrade(isOpen: true);

        var error = await Assert.ThrowsAsync<ConflictException>(() => CheckAsync(upgrade, setting));
        Assert.Contains("'pinball' or 'covered'", error.Message);

        await upgrade.FinishAsync(TestContext.Current.CancellationToken);
        await CheckAsync(upgrade, setting);
    }

    [Fact]
    public Task A_quantile_loss_with_other_metrics_is_accepted_during_an_upgrade() =>
        CheckAsync(new MemoryUpgrade(isOpen: true), "promotion: { when: ['mae < 2'] }");

    private static Task CheckAsync(MemoryUpgrade upgrade, string setting) =>
        ModelUpgradeGate.RequireAsync(
            upgrade,
            TrainingConfigParser.Parse($"{Quantile}\n{setting}"),
            TestContext.Current.CancellationToken
        );
}
