using OrleansMl.Contracts;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Tests.Training;

public sealed class PreviousReleaseKeysTests
{
    [Theory]
    [InlineData("model: m\noutcomes: { wait: 1d, default: 0 }", "model: m\n")]
    [InlineData(
        "training: { model: m, outcomes: { wait: 1d, default: 0 } }",
        "training: { model: m }\n"
    )]
    [InlineData("model: m # outcomes", "model: m # outcomes")]
    [InlineData("model: [", "model: [")]
    public void A_default_outcome_is_left_out_and_nothing_else_changes(
        string yaml,
        string adapted
    ) => Assert.Equal(adapted, PreviousReleaseKeys.Adapt(yaml));

    [Theory]
    [InlineData("outcomes: { known_at: seen }", "outcomes.known_at")]
    [InlineData("training: { outcomes: { known_at: seen } }", "outcomes.known_at")]
    [InlineData("members: [{}, { trees: { max_cat_to_onehot: 8 } }]", "trees.max_cat_to_onehot")]
    [InlineData("input_features: [{ preprocessing: { cycles: [] } }]", "preprocessing.cycles")]
    [InlineData("open_rows: open@1", "open_rows")]
    public void Any_other_new_key_is_rejected_by_name(string yaml, string key)
    {
        var error = Assert.Throws<ConflictException>(() => PreviousReleaseKeys.Adapt(yaml));

        Assert.StartsWith($"{key}:", error.Message, StringComparison.Ordinal);
    }
}
