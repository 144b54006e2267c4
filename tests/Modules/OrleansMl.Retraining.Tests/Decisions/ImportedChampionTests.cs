using OrleansMl.Contracts.Models;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Core.Tables;

namespace OrleansMl.Retraining.Tests.Decisions;

/// <summary>The champion came in a bundle, so none of its rows are in this cluster.</summary>
public sealed class ImportedChampionTests
{
    private readonly FakeLoop _loop = new(FakeLoop.Binary);

    private ModelVersionSnapshot Trained =>
        _loop.Cycle.Champion.Version with
        {
            RowClass = "order",
        };

    private ModelVersionSnapshot Imported =>
        Trained with
        {
            Lineage = new()
            {
                Config = Trained.Lineage.Config,
                Bundle = new() { Version = new("staging", 7) },
            },
        };

    private Cycle Cycle =>
        _loop.Cycle with
        {
            Champion = RetrainedTask.Of(Imported),
            State = _loop.State with { SourceCopy = 0 },
        };

    [Fact]
    public void A_cycle_challenges_it_on_all_rows_once_there_are_enough()
    {
        var few = new UpdateRules(Cycle, _loop.Rows with { Rows = 60 }, null)
        {
            IsRequested = true,
        };
        var enough = new UpdateRules(Cycle, _loop.Rows, open: null);

        Assert.NotNull(few.FindObstacle());
        Assert.Null(enough.FindObstacle());
        Assert.False(enough.Continues);
        Assert.Null(enough.FindBasisRows());
    }

    [Theory]
    [InlineData(200, 1e-9, true)]
    [InlineData(200, 0.2, false)]
    [InlineData(12, 1e-9, false)]
    public void Only_a_clearly_better_version_replaces_it(long rows, double pValue, bool replaces)
    {
        var candidate = new CandidateRules(
            new(Cycle, _loop.Rows, open: null),
            new(FakeLoop.Model, 2)
        );

        var verdict = candidate.Judge(FakeLoop.Slice(0.3, 0.4, rows: rows, pValue: pValue));

        Assert.NotNull(candidate.FindComparison());
        Assert.Equal(replaces, verdict.Obstacle is null);
    }

    [Fact]
    public void The_training_of_an_application_must_beat_it_only_if_it_has_the_same_class()
    {
        Assert.True(ImportedChampions.IsChallenged(Imported, Trained));
        Assert.False(
            ImportedChampions.IsChallenged(Imported, Trained with { RowClass = "parcel" })
        );
        Assert.False(ImportedChampions.IsChallenged(Trained, Trained));
    }

    [Fact]
    public void Its_first_outcomes_are_screened_and_raced_without_any_earlier_row()
    {
        var cycle = Cycle;
        var table = EmptyTable.Of(
            cycle.Dataset,
            OutcomeColumns.Of(
                EmptyTable.ColumnsOf(cycle.Champion, null),
                cycle.Champion,
                cycle.Policy,
                false
            )
        );
        List<OutcomeRow> outcomes =
        [
            .. Enumerable
                .Range(0, 300)
                .Select(row =>
                    _loop.Outcome(
                        FakeLoop.Probability(0.1),
                        new(row % 10 == 0 ? "true" : "false", null)
                    )
                )
                .Select(row => row with { Prediction = row.Prediction with { Inputs = "{}" } }),
        ];

        var screened = new OutcomeCollection(
            cycle.Champion,
            cycle.Policy,
            cycle.State,
            table
        ).Screen(outcomes, [], _loop.Now);
        var race = new Retraining.Core.Races.Race(cycle).Add(
            outcomes,
            table,
            ofFirst: null,
            _loop.Now
        );

        Assert.Empty(screened.Faults);
        Assert.Equal(1, race.First);
    }
}
