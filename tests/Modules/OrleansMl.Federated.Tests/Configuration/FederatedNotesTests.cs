using OrleansMl.Federated.Core.Configuration;

namespace OrleansMl.Federated.Tests.Configuration;

public sealed class FederatedNotesTests
{
    private const string Private = "privacy: {type: central, epsilon: 8}\n";

    [Theory]
    [InlineData("strategy: {type: fednova}\naggregation: {rule: median}", "ignores the weights")]
    [InlineData("aggregation: {rule: trimmed_mean}", "trims nothing")]
    [InlineData("strategy: {type: qfedavg, q: 5}", "Training may stall")]
    [InlineData(Private + "evaluation: {devices_every: 1}", "produces no metrics")]
    [InlineData(
        Private + "cohort: {selection: poisson, rate: 0.1, sit_out_rounds: 5}",
        "has 6.7% of all devices"
    )]
    public void A_setting_that_does_less_than_it_suggests_gets_a_note(
        string keys,
        string expected
    ) => Assert.Contains(expected, Assert.Single(NotesOf(keys)), StringComparison.Ordinal);

    [Theory]
    [InlineData("strategy: {type: fedadam}\naggregation: {rule: trimmed_mean, share: 0.125}")]
    [InlineData("strategy: {type: qfedavg, q: 5, max_loss: 2.5}\nevaluation: {devices_every: 1}")]
    [InlineData(Private + "cohort: {selection: sample, sit_out_rounds: 5}\nseed: 1")]
    [InlineData(Private + "cohort: {selection: poisson, rate: 0.1}\nseed: 1")]
    public void Effective_settings_get_no_note(string keys) => Assert.Empty(NotesOf(keys));

    private static IReadOnlyList<string> NotesOf(string keys) =>
        FederatedNotes.Find(
            FederatedDocument
                .Parse($"name: phones\nmodel: {{start: fashion}}\nstop: {{rounds: 5}}\n{keys}")
                .Resolve(null, null, "")
        );
}
