using OrleansMl.Core.Tracking.Mirroring;

namespace OrleansMl.Console.Tests.Experiments;

public sealed class RunNameTests
{
    [Theory]
    [InlineData("01masj2j4q5mvy086k9rf6ga9r", "trees-ga9r")]
    [InlineData("shop.01masj2j4q5mvy086k9rf6ga9r", "trees-ga9r")]
    [InlineData("shop.baseline", "shop.baseline")]
    public void A_training_run_is_listed_by_its_id_unless_that_was_generated(
        string id,
        string name
    ) => Assert.Equal(name, MirroredTraining.NameOf(id, "trees"));
}
