using OrleansMl.Labeling.Models;
using OrleansMl.Labeling.Votes;

namespace OrleansMl.Labeling.Tests;

public sealed class RowLabelsTests
{
    [Theory]
    [InlineData(UnlabeledRows.Prior, "spam")]
    [InlineData(UnlabeledRows.Drop, null)]
    public void The_class_that_rows_without_votes_get_is_reported(
        UnlabeledRows unlabeled,
        string? expected
    )
    {
        short[] human = [-1, -1, -1, -1, -1, -1];
        List<short[]> votes =
        [
            [1, 1, 1, -1, -1, -1],
        ];
        var model = LabelModelSelection.Fit(
            new VoteMatrix(human.Length, 2, votes),
            human,
            new LabelModelOptions(),
            TestContext.Current.CancellationToken
        );

        var labels = new RowLabels(["ham", "spam"], human, votes, model.Probabilities, unlabeled);

        Assert.Equal(expected, labels.UncoveredLabel?.Class);
    }
}
