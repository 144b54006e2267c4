using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Regression;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving.Predictions;

/// <summary>Versions 1 and 2 predict different labels.</summary>
public abstract class OtherLabelContract(DatabaseProvider provider, PostgresServer postgres)
    : PredictionStoreTest(provider, postgres)
{
    private static readonly JoinContext TwoLabels = Context with
    {
        Evaluators = new Dictionary<int, TaskEvaluator>
        {
            [1] = new RegressionEvaluator(),
            [2] = new RegressionEvaluator(),
        },
        LabelOf = version => $"{version}",
    };

    [Fact]
    public async Task A_report_of_another_label_withholds_the_default_and_leaves_the_case_to_its_own_report()
    {
        await AddAsync(Predicted(1, "silent"), Predicted(2, "mismatched"), Predicted(3, "late"));

        Assert.Equal(JoinStatus.Mismatched, await ReportAsync("mismatched", version: 2));
        await ApplyDefaultsAsync(before: 100, wait: 50);
        Assert.Equal([(1, 0), (2, null), (3, 0)], await CollectAsync());

        Assert.Equal(JoinStatus.Mismatched, await ReportAsync("late", version: 2));
        Assert.Equal(JoinStatus.Joined, await ReportAsync("mismatched", version: 1));
        Assert.Equal(JoinStatus.Mismatched, await ReportAsync("mismatched", version: 2));
        Assert.Equal([(2, 7), (3, null)], await CollectAsync());
    }

    [Fact]
    public async Task A_key_has_a_case_for_each_label_and_no_default_once_one_is_reported()
    {
        string[] keys = ["both", "other", "silent"];
        foreach (var (index, key) in keys.Index())
            await AddAsync(
                Predicted(10 + index, key),
                Predicted(20 + index, key) with
                {
                    Version = 2,
                }
            );

        Assert.Equal(JoinStatus.Joined, await ReportAsync("both", version: 1));
        Assert.Equal(JoinStatus.Joined, await ReportAsync("both", version: 2));
        Assert.Equal(JoinStatus.Joined, await ReportAsync("other", version: 1));
        await Rows.ApplyDefaultAsync(
            Model,
            At(100),
            TimeSpan.FromSeconds(50),
            new("0", null),
            _ => Task.FromResult(TwoLabels),
            Token
        );

        Assert.Equal([(10, 7), (11, 7), (12, 0), (20, 7), (22, 0)], await CollectAsync());
    }

    /// <summary>Reports 7 for the label of a version.</summary>
    private async Task<JoinStatus> ReportAsync(string key, int version)
    {
        var report = new KeyedReport(key, null, null, 7, IsCorrection: false)
        {
            Fits = each => each == version,
        };
        var match = (await Rows.FindByKeyAsync(Model, [report], Token))[0]!;
        var outcome = OutcomeOf(match.Id, match.Row, 7) with { Key = key, KnownAt = At(30) };
        var predictedBy = outcome.At >= At(20) ? 2 : 1;
        return (
            await Quality.JoinAsync(
                TwoLabels,
                [outcome with { IsMismatched = predictedBy != version }],
                Token
            )
        )[0];
    }
}
