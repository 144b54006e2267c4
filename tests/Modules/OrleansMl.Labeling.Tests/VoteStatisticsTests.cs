using OrleansMl.Contracts.Labeling;
using OrleansMl.Core.Datasets;
using OrleansMl.Labeling.Votes;

namespace OrleansMl.Labeling.Tests;

public sealed class VoteStatisticsTests
{
    [Fact]
    public void Examples_do_not_reveal_the_labels_of_test_rows()
    {
        short[] votes = [1, 1, 1];
        var statistics = new VoteStatistics(
            [votes],
            [1, 0, 0],
            [DatasetSplits.Train, DatasetSplits.Test, DatasetSplits.Train],
            ["ham", "spam"]
        );
        var function = new LabelingFunction
        {
            Name = "f",
            Id = "l:f@1",
            Kind = "column",
            Text = "",
            Definition = "{}",
        };

        var analysis = statistics.Analyze(function, votes, examples: 3);

        Assert.Equal(
            ["2 ham", "0 spam", "1 "],
            analysis.Examples.Select(example => $"{example.Row} {example.Label}")
        );
        Assert.Equal(2, analysis.Incorrect);
    }
}
