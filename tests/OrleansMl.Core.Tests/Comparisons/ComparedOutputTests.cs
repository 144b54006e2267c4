using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Tests.Comparisons;

public sealed class ComparedOutputTests
{
    [Theory]
    [InlineData("nein", "ja", "false", "true")]
    [InlineData("nein", "ja", "Nein", "Ja")]
    [InlineData("no", "yes", "nein", "ja")]
    [InlineData("False", "True", "false", "true")]
    [InlineData("0", "1", "non", "oui")]
    public void A_boolean_column_matches_the_classes_in_any_spelling(
        string no,
        string yes,
        string columnNo,
        string columnYes
    )
    {
        var output = Output(ColumnKind.Boolean, [no, yes]);
        output = output with
        {
            Truth = output.Truth with { TruthWords = [columnNo, columnYes] },
            PositiveClass = "true",
        };
        var truths = new ColumnBatch { Booleans = [true, false] };

        var right = output.Score(Predict(yes, no), truths, 0)!.Value;
        var wrong = output.Score(Predict(yes, no), truths, 1)!.Value;
        var labelOnly = output.Score(new PredictedValue { Label = yes }, truths, 0)!.Value;

        Assert.Equal(1, MetricsOf(right)["accuracy"]);
        Assert.Equal(right.Outcome!.Positive, right.Outcome.Target);
        Assert.Equal(-Math.Log(0.2), MetricsOf(wrong)["log_loss"], 1e-12);
        Assert.Equal(1, MetricsOf(labelOnly)["accuracy"]);
    }

    [Fact]
    public void Renamed_classes_match_their_original_values_in_a_float_column()
    {
        var output = Output(ColumnKind.Number, ["early", "late"]);
        output = output with { Signature = output.Signature with { ClassValues = ["0", "1"] } };
        var truths = new ColumnBatch { Numbers = [1, double.NaN] };

        Assert.Equal(
            1,
            MetricsOf(output.Score(Predict("late", "early"), truths, 0)!.Value)["accuracy"]
        );
        Assert.Null(output.Score(Predict("late", "early"), truths, 1));
    }

    [Fact]
    public void Labels_that_match_no_class_are_named_with_their_row_counts()
    {
        var output = Output(ColumnKind.Text, ["Left", "Stayed"]);
        var truths = new ColumnBatch { Texts = ["left", "Gone", "Gone", "STAYED", "Moved"] };
        var unknown = new UnknownLabels();

        for (var row = 0; row < 5; row++)
        {
            var label = output.Score(Predict("Left", "Stayed"), truths, row)!.Value.UnknownLabel;
            var labelOnly = output.Score(new PredictedValue { Label = "Left" }, truths, row)!.Value;
            Assert.Equal(label, labelOnly.UnknownLabel);
            if (label is not null)
                unknown.Add(label);
        }

        Assert.Contains(
            "no class of m@1: 'Gone' (2 rows), 'Moved' (1 row).",
            unknown.Describe("m@1", "y"),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(null, "Stayed")]
    [InlineData("Left", "Left")]
    public void The_scores_name_the_positive_class(string? trained, string expected)
    {
        var output = Output(ColumnKind.Text, ["Left", "Stayed"]) with { PositiveClass = trained };
        var truths = new ColumnBatch { Texts = ["Left", "Stayed"] };
        var slice = new SliceComparisonAccumulator("all");

        for (var row = 0; row < 2; row++)
            slice.Add(output.Score(Predict("Left", "Stayed"), truths, row)!.Value, null);

        Assert.Equal(expected, slice.ToScore().PositiveClass);
    }

    private static Dictionary<string, double> MetricsOf(ScoredPrediction scored) =>
        new UnitScores(scored.Evaluator, [scored.Row]).Compute();

    private static ComparedOutput Output(ColumnKind kind, string[] classes) =>
        new(
            "y",
            new DatasetColumn { Name = "y", Kind = kind },
            null,
            new ModelSignature
            {
                Inputs = [],
                Outputs = [],
                ClassLabels = classes,
            }
        );

    private static PredictedValue Predict(string label, string other) =>
        new()
        {
            Label = label,
            Confidence = 0.8,
            Probabilities = new Dictionary<string, double> { [label] = 0.8, [other] = 0.2 },
        };
}
