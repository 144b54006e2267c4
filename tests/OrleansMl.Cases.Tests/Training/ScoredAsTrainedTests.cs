namespace OrleansMl.Cases.Tests.Training;

/// <summary>A model scores the file that it was trained on.</summary>
public sealed class ScoredAsTrainedTests(CasesSilo silo)
{
    [Fact]
    public async Task A_target_of_0_and_1_is_evaluated_as_it_was_trained()
    {
        (
            await silo.Oml("dataset", "import", "target-0-1", CasesSilo.File("data/target-0-1.csv"))
        ).Done();
        (await silo.Oml("train", CasesSilo.File("data/target-0-1.yaml"), "--follow")).Done();

        var evaluated = await silo.Oml(
            "model",
            "evaluate",
            "target-0-1",
            "--dataset",
            "target-0-1",
            "--check"
        );

        Assert.Contains("1.0000", evaluated.Done().Out);
    }
}
