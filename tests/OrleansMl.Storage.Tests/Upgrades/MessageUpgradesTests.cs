using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;
using OrleansMl.Storage.Upgrades;

namespace OrleansMl.Storage.Tests.Upgrades;

public sealed class MessageUpgradesTests
{
    [Fact]
    public void A_flow_s_run_gets_today_s_keys_and_keeps_its_triggers()
    {
        const string Sent = """{"text":"{ triggers: [{ alert: m }], values: {} }"}""";
        var expected = Sent.Replace("values", "parameters", StringComparison.Ordinal);
        var start = new WorkStart
        {
            Id = "a",
            Kind = "flow",
            Attempt = 1,
            Document = Sent,
            Checkpoint = "{}",
        };

        Assert.Equal(expected, Upgrade(new WorkSpec { Kind = "flow", Document = Sent }).Document);
        Assert.Equal(start with { Document = expected }, Upgrade(start));
    }

    [Fact]
    public void A_run_keeps_the_text_that_its_checkpoints_were_trained_with()
    {
        const string Sent = "start_from: { model: m, thaw_after: 2 }";
        var sent = new TrainingRunSpec
        {
            Config = Sent,
            Name = "r",
            Model = "m",
            Dataset = new("d", 1),
            Accelerator = "cpu",
        };

        var spec = Upgrade(Upgrade(sent));

        Assert.Equal("start_from: { model: m, unfreeze_after: 2 }", spec.Config);
        Assert.Equal(Sent, spec.OriginalConfig);
    }

    [Fact]
    public void A_document_past_the_limits_is_left_for_its_parser_to_reject()
    {
        var sent = $"{{ past: true, space: {new string('[', 100_000)} }}";

        Assert.Equal(sent, Upgrade(new WorkSpec { Kind = "search", Document = sent }).Document);
    }

    private static T Upgrade<T>(T message) => (T)MessageUpgrades.Find(message)!();
}
