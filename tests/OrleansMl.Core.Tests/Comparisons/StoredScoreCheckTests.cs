using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons;

namespace OrleansMl.Core.Tests.Comparisons;

public sealed class StoredScoreCheckTests
{
    [Theory]
    [InlineData(0.815, 200, true)]
    [InlineData(0.94, 200, false)]
    [InlineData(0.85, 20, false)]
    [InlineData(0.99, 200, false)]
    public void A_lower_score_counts_only_beyond_its_noise(double area, int rows, bool isWorse) =>
        Assert.Equal(
            isWorse,
            Objects(Scores("roc_auc", area, 0.5, rows), Scores("roc_auc", 0.954, 0.5, rows))
        );

    [Fact]
    public void Labels_in_another_unit_are_no_regression() =>
        Assert.False(Objects(Scores("rmse", 1_050, 10_000), Scores("rmse", 1, 10)));

    [Theory]
    [InlineData(10, true)]
    [InlineData(9.3, false)]
    public void A_weak_model_is_kept_only_from_one_that_has_lost_most_of_its_lead(
        double error,
        bool isWorse
    )
    {
        var candidate = Scores("rmse", error, 10) with
        {
            BeatsBaseline = new Dictionary<string, bool> { ["y"] = false },
        };

        Assert.Equal(isWorse, Objects(candidate, Scores("rmse", 9, 10)));
    }

    [Theory]
    [InlineData(8.6, 11.8, true)]
    [InlineData(8.6, 9.9, true)]
    [InlineData(8.6, 9.3, false)]
    [InlineData(9.8, 10.3, false)]
    public void A_useless_version_does_not_replace_one_whose_lead_few_rows_cannot_prove(
        double served,
        double error,
        bool isWorse
    )
    {
        Assert.Equal(isWorse, Objects(Unproven(error), Unproven(served)));

        static Evaluation Unproven(double rmse) =>
            Scores("rmse", rmse, 10, rows: 30) with
            {
                BeatsBaseline = new Dictionary<string, bool> { ["y"] = false },
            };
    }

    [Fact]
    public void Scores_on_the_same_rows_replace_the_stored_ones()
    {
        var check = new StoredScoreCheck(
            Version(2, Scores("rmse", 3, 10)),
            Version(1, Scores("rmse", 1, 10))
        );

        Assert.NotNull(check.FindObjection());
        Assert.Null((check with { Rescored = Scores("rmse", 6, 10) }).FindObjection());
    }

    [Fact]
    public void A_version_need_not_match_the_scores_of_a_leak_that_it_removes()
    {
        var leaky = Version(1, Scores("rmse", 0.1, 10)) with
        {
            Warnings = [new() { Code = TrainingWarningCodes.TargetLeakage, Message = "refund" }],
        };

        Assert.Null(new StoredScoreCheck(Version(2, Scores("rmse", 5, 10)), leaky).FindObjection());
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(11, false)]
    public void Independent_scores_decide_if_they_describe_the_same_rows(
        double baseline,
        bool isWorse
    )
    {
        var check = new StoredScoreCheck(Flattered(2, 1, 9, baseline), Flattered(1, 4, 4, 10));

        Assert.Equal(isWorse, check.FindObjection() is not null);
        Assert.Equal(isWorse, check.FindIndependentObjection() is not null);

        static ModelVersionSnapshot Flattered(
            int number,
            double test,
            double later,
            double baseline
        ) =>
            Version(number, Scores("rmse", test, 10)) with
            {
                Evaluations =
                [
                    Scores("rmse", test, 10),
                    Scores("rmse", later, baseline) with
                    {
                        Split = "independent",
                    },
                ],
            };
    }

    [Theory]
    [InlineData(TrainingWarningCodes.BlockedData)]
    [InlineData(TrainingWarningCodes.RolledBackStart)]
    public void A_version_of_blocked_rows_or_rolled_back_weights_does_not_take_over(string code)
    {
        var served = Version(1, Scores("rmse", 5, 10));
        var candidate = Version(2, Scores("rmse", 1, 10)) with
        {
            Warnings = [new() { Code = code, Message = "withdrawn" }],
        };

        Assert.NotNull(new StoredScoreCheck(candidate, served).FindObjection());
    }

    private static bool Objects(Evaluation candidate, Evaluation served) =>
        new StoredScoreCheck(Version(2, candidate), Version(1, served)).FindObjection() is not null;

    private static Evaluation Scores(
        string metric,
        double score,
        double baseline,
        int rows = 200
    ) =>
        new()
        {
            Split = "test",
            Examples = rows,
            Metrics = new Dictionary<string, double> { [metric] = score },
            Baseline = new Dictionary<string, double> { [metric] = baseline },
            BeatsBaseline = new Dictionary<string, bool> { ["y"] = true },
        };

    private static ModelVersionSnapshot Version(int number, Evaluation scores) =>
        new()
        {
            Id = new("churn", number),
            Onnx = ArtifactId.Of([1]),
            Signature = new()
            {
                Inputs = [],
                Outputs =
                [
                    new()
                    {
                        Name = "y",
                        Datatype = "FP32",
                        Shape = [-1, 1],
                    },
                ],
                Task = "regression",
            },
            Lineage = new(),
            Evaluations = [scores],
            CreatedAt = default,
        };
}
