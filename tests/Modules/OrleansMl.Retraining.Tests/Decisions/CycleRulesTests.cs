using OrleansMl.Retraining.Core.Decisions;
using static OrleansMl.Retraining.Tests.Decisions.FakeLoop;

namespace OrleansMl.Retraining.Tests.Decisions;

public sealed class CycleRulesTests
{
    private const string LogLoss = "logLoss";

    [Theory]
    [InlineData(6, false, false)]
    [InlineData(6, true, true)]
    [InlineData(50, false, true)]
    public void A_few_rows_are_learned_only_on_request(int rows, bool isRequested, bool trains)
    {
        var loop = Updated();
        loop.Collect(loop.Outcomes(rows, 0));

        var rules = new UpdateRules(loop.Cycle, loop.Rows, open: null)
        {
            IsRequested = isRequested,
        };

        Assert.Equal(trains, rules.FindObstacle() is null);
    }

    [Theory]
    [InlineData(1.05, true)]
    [InlineData(3, false)]
    public void An_update_of_a_few_rows_must_not_ruin_the_earlier_ones(double loss, bool passes)
    {
        var loop = Updated();
        loop.Collect(loop.Outcomes(6, 0));

        Assert.Equal("validation", loop.Judge().FindComparison()!.Split);
        Assert.Equal(passes, loop.Judge().Judge(Slice(loss, against: 1)).Obstacle is null);
    }

    [Fact]
    public void New_open_rows_alone_are_learned_once()
    {
        var loop = Updated();
        var open = loop.Rows with { Id = new(loop.Cycle.OpenDataset, 7), Rows = 300 };
        var rules = new UpdateRules(loop.Cycle, loop.Rows, open);
        Assert.Null(rules.FindObstacle());

        loop.State = rules.Conclude(loop.State, loop.Train());

        Assert.Contains(
            "no new rows",
            new UpdateRules(loop.Cycle, loop.Rows, open).FindObstacle(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void An_update_with_the_open_rows_follows_a_training_on_all_mature_ones()
    {
        var loop = new FakeLoop();
        var open = loop.Rows with { Id = new(loop.Cycle.OpenDataset, 1), Rows = 300 };

        Assert.Equal(
            loop.Rows.Id.Version,
            new UpdateRules(loop.Cycle, loop.Rows, open).FindBasisRows()
        );
    }

    [Theory]
    [InlineData(60, false)]
    [InlineData(600, true)]
    public void A_few_rows_without_the_rare_class_cause_no_rollback(int rows, bool rollsBack) =>
        Assert.Equal(
            rollsBack,
            RollbackRules.Judge(Slice(0.05, against: 0.02, rows: rows, metric: LogLoss)) is not null
        );

    [Theory]
    [InlineData(0.1, 1e-9, true)]
    [InlineData(0.1, 0.2, false)]
    [InlineData(0.45, 1e-9, false)]
    [InlineData(1.5, 1e-9, false)]
    [InlineData(0.1, 1e-9, false, true)]
    public void A_rollback_holds_only_rows_that_its_version_predicted_far_better(
        double ownLoss,
        double pValue,
        bool holds,
        bool isCorrected = false
    )
    {
        var loop = Updated();
        var rollback = RollbackRules.Judge(Slice(0.6, against: 0.2, metric: LogLoss))!;

        loop.State = RollbackRules.Apply(
            loop.State with
            {
                CorrectedAt = isCorrected ? loop.Now : null,
            },
            loop.Cycle.Champion.Version,
            rollback,
            Slice(ownLoss, against: 0.5, pValue: pValue, metric: LogLoss)
        );

        Assert.Equal(
            holds,
            RollbackRules.FindUndone(loop.Cycle, new Dictionary<int, bool> { [2] = true })
                is not null
        );
    }

    [Theory]
    [InlineData(1, 400, true)]
    [InlineData(1, 2, false)]
    [InlineData(500, 0.01, false)]
    [InlineData(20, 2, true)]
    public void Corrections_are_unlearned_by_their_size(int count, double error, bool retrains)
    {
        var loop = Updated();

        for (var cycle = 0; cycle < count; cycle++)
            Correct(loop, error, loop.Now);

        Assert.Equal(retrains, !loop.Update.Continues);
    }

    [Fact]
    public void Corrections_retrain_a_large_dataset_once_a_day()
    {
        var loop = Updated();
        loop.State = loop.State with { Rows = 1_000_000 };

        Correct(loop, 400, loop.Now);
        Correct(loop, 400, loop.Now.AddHours(1));
        Assert.Equal(loop.Now, loop.State.CorrectedAt);

        Correct(loop, 0, loop.Now.AddDays(1));
        Assert.Equal(loop.Now.AddDays(1), loop.State.CorrectedAt);
    }

    private static FakeLoop Updated()
    {
        var loop = new FakeLoop();
        loop.Collect(loop.Outcomes(50, 0));
        loop.Promote();
        loop.State = UpdateRules.Review(loop.Cycle, loop.Now) with
        {
            Screen = new() { Losses = [1] },
        };
        return loop;
    }

    private static void Correct(FakeLoop loop, double error, DateTimeOffset now)
    {
        var outcome = loop.Outcome(Number(0), new(null, -error));
        var state = CorrectedLabels.Add(loop.State, loop.Cycle.Champion, [(outcome, "0")]);
        loop.State = CorrectedLabels.Conclude(state, new() { MinOutcomes = 100_000 }, now);
    }
}
