using OrleansMl.Contracts;
using OrleansMl.Labeling.Models;

namespace OrleansMl.Labeling.Tests;

public sealed class LabelModelTests
{
    private const int Rows = 6_000;

    private static readonly double[] Accuracies = [0.9, 0.85, 0.75, 0.7, 0.65, 0.6, 0.6];

    private readonly Random _random = new(5);

    [Theory]
    [InlineData(0.02)]
    [InlineData(0.1)]
    [InlineData(0.5)]
    public void Without_labels_independent_functions_are_combined_as_well_as_with_their_true_accuracies(
        double positives
    )
    {
        var truth = Truth(positives);
        short[][] votes = [.. Accuracies.Select(accuracy => Votes(truth, accuracy))];

        var result = Fit(votes, Known(truth, 0));

        var optimal = truth
            .Index()
            .Count(row =>
            {
                var odds =
                    Math.Log(positives / (1 - positives))
                    + votes
                        .Zip(Accuracies, (v, a) =>
                            v[row.Index] < 0 ? 0 : ((2 * v[row.Index]) - 1) * Math.Log(a / (1 - a))
                        )
                        .Sum();
                return (odds > 0 ? 1 : 0) == row.Item;
            });
        Assert.Equal(LabelModelKind.Generative, result.Chosen);
        Assert.Equal((double)optimal / Rows, Accuracy(result, truth), 0.01);
        Assert.Empty(result.Correlated);
    }

    [Fact]
    public void Copies_of_a_poor_function_are_reported_and_count_once()
    {
        var truth = Truth(0.5);
        short[][] votes = [.. Accuracies.Select(accuracy => Votes(truth, accuracy))];
        var copies = Enumerable
            .Range(0, 3)
            .Select(_ =>
                votes[6].Select(vote => _random.NextDouble() < 0.9 ? vote : (short)-1).ToArray()
            );

        var result = Fit([.. votes, .. copies], Known(truth, 0));

        Assert.Equal(6, result.Correlated.Count);
        Assert.All(result.Correlated, pair => Assert.True(pair.First >= 6));
        Assert.Equal(Accuracy(Fit(votes, Known(truth, 0)), truth), Accuracy(result, truth), 0.01);
    }

    [Fact]
    public void Functions_that_rarely_overlap_get_a_majority_vote_in_which_the_narrower_function_wins_a_tie()
    {
        short[] broad =
        [
            .. Enumerable.Range(0, Rows).Select(row => (short)(row % 2 == 0 ? 0 : -1)),
        ];
        short[] narrow =
        [
            .. Enumerable.Range(0, Rows).Select(row => (short)(row % 20 == 0 ? 1 : -1)),
        ];

        var result = Fit([broad, narrow], Known(broad, 0));

        Assert.Equal(LabelModelKind.MajorityVote, result.Chosen);
        Assert.Contains("overlap too little", result.Explanation);
        Assert.Equal([1, 0, 0], new[] { 0, 1, 2 }.Select(row => Label(result, row)));
    }

    [Fact]
    public void Known_labels_overrule_functions_that_agree_on_the_wrong_class()
    {
        var truth = Truth(0.3);
        var decoy = Truth(0.5);
        short[][] votes =
        [
            Votes(truth, 0.95, coverage: 1),
            .. Enumerable.Range(0, 4).Select(_ => Votes(decoy, 0.8)),
        ];

        var result = Fit(votes, Known(truth, 200));

        Assert.Equal(LabelModelKind.WeightedVote, result.Chosen);
        Assert.InRange(Accuracy(result, truth), 0.94, 0.96);
        Assert.Equal(
            0.95,
            result.Scores.Single(score => score.Kind == result.Chosen).Accuracy,
            0.04
        );
    }

    [Fact]
    public void Functions_that_always_abstain_give_valid_probabilities_and_a_weighted_vote_needs_labels()
    {
        var truth = Truth(0.2);
        var none = Known(truth, 0);

        Assert.All(Fit([none], none).Probabilities, p => Assert.Equal(0.5, p));
        Assert.Equal(0.2, Fit([], Known(truth, 1_000)).Probabilities[1], 0.04);
        Assert.Throws<InvalidInputException>(() => Fit([truth], none, LabelModelKind.WeightedVote));
    }

    [Fact]
    public void Known_labels_of_only_one_class_do_not_turn_every_row_into_that_class()
    {
        var truth = Truth(0.1);
        short[][] votes = [.. Accuracies.Select(accuracy => Votes(truth, accuracy))];
        var positives = Array.ConvertAll(Known(truth, 2_000), k => (short)(k == 1 ? 1 : -1));

        var result = Fit(votes, positives);

        Assert.Equal(Fit(votes, Known(truth, 0)).Probabilities, result.Probabilities);
        Assert.Empty(result.Scores);
        Assert.Contains("the same class", Assert.Single(result.Warnings));
        Assert.Throws<InvalidInputException>(() =>
            Fit(votes, positives, LabelModelKind.WeightedVote)
        );
    }

    private static LabelModelResult Fit(
        short[][] votes,
        short[] known,
        LabelModelKind kind = LabelModelKind.Auto
    ) =>
        LabelModelSelection.Fit(
            new VoteMatrix(Rows, 2, votes),
            known,
            new LabelModelOptions(kind),
            TestContext.Current.CancellationToken
        );

    private static int Label(LabelModelResult result, int row) =>
        result.Probabilities[(2 * row) + 1] > result.Probabilities[2 * row] ? 1 : 0;

    private static double Accuracy(LabelModelResult result, short[] truth) =>
        truth.Index().Average(row => Label(result, row.Index) == row.Item ? 1.0 : 0);

    private static short[] Known(short[] truth, int count) =>
        [.. truth.Select((label, row) => row < count ? label : (short)-1)];

    private short[] Truth(double positives) =>
        [
            .. Enumerable
                .Range(0, Rows)
                .Select(_ => (short)(_random.NextDouble() < positives ? 1 : 0)),
        ];

    private short[] Votes(short[] truth, double accuracy, double coverage = 0.5) =>
        [
            .. truth.Select(label =>
            {
                var vote = _random.NextDouble() < accuracy ? label : 1 - label;
                return (short)(_random.NextDouble() < coverage ? vote : -1);
            }),
        ];
}
