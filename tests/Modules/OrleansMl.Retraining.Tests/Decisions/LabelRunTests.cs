using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core.Delays;
using OrleansMl.Retraining.Core.Screens;

namespace OrleansMl.Retraining.Tests.Decisions;

/// <summary>Faults that cover only the rows 40 to 79 of a cycle's 120.</summary>
public sealed class LabelRunTests
{
    private static readonly string[] Classes = ["a", "b", "c"];

    private readonly FakeLoop _numbers = new();
    private readonly FakeLoop _classes = new(FakeLoop.Category);

    [Fact]
    public void Negated_numbers_among_sound_ones_are_held() =>
        AssertFaultIsHeld(Check(_numbers, ListNumbers(label => -label)).Reasons);

    [Fact]
    public void Numbers_whose_level_has_moved_are_learned() =>
        Assert.All(Check(_numbers, ListNumbers(label => label - 9)).Reasons, Assert.Null);

    [Fact]
    public void A_holiday_with_a_good_third_of_the_usual_numbers_is_learned() =>
        Assert.All(Check(_numbers, ListNumbers(label => label / 2.7)[40..80]).Reasons, Assert.Null);

    [Fact]
    public void The_end_of_a_fault_is_held_in_the_next_cycle_although_it_is_too_short_to_show_it()
    {
        var rows = ListNumbers(label => label / 5);
        var (first, memory) = Check(_numbers, rows[40..72]);

        Assert.All(first, Assert.NotNull);
        Assert.All(Check(_numbers, rows[72..]).Reasons, Assert.Null);
        Assert.Equal(
            Enumerable.Range(72, 48).Select(row => IsFaulty(row) ? "rescaled_labels" : null),
            Check(_numbers, rows[72..], earlier: memory).Reasons.Select(reason => reason?.Cause)
        );
        Assert.All(Check(_numbers, rows[80..], earlier: memory).Reasons, Assert.Null);
    }

    [Fact]
    public void A_weak_model_that_ranks_a_block_wrongly_shows_no_inversion()
    {
        var loop = new FakeLoop(FakeLoop.Binary);
        List<OutcomeRow> rows =
        [
            .. from row in Enumerable.Range(0, 120)
            let isTrue = row % 10 == 0
            select loop.Outcome(
                FakeLoop.Probability((isTrue ? 0.08 : 0.1) + (row % 7 * 0.002)),
                new(isTrue ? "true" : "false", null)
            ),
        ];

        Assert.All(Check(loop, rows).Reasons, Assert.Null);
    }

    [Theory]
    [InlineData(1, 12, null)]
    [InlineData(5, 0, "rescaled_labels")]
    public void Labels_around_zero_are_rescaled_by_a_factor_and_not_by_a_shift(
        double factor,
        double shift,
        string? cause
    )
    {
        List<OutcomeRow> rows =
        [
            .. from row in Enumerable.Range(0, 126)
            let served = (row % 9) - 3.99
            let label = (factor * (served + (row % 2) - 0.508)) + shift - 0.04
            select _numbers.Outcome(FakeLoop.Number(served), new(null, label)),
        ];

        Assert.All(Check(_numbers, rows).Reasons, reason => Assert.Equal(cause, reason?.Cause));
    }

    [Fact]
    public void Exchanged_classes_among_sound_ones_are_held_until_the_change_has_lasted()
    {
        var rows = ListClasses(Exchange);

        var (reasons, memory) = Check(_classes, rows);

        AssertFaultIsHeld(reasons);
        Assert.Equal(120, memory.SuspectRows);
        Assert.All(Check(_classes, rows, suspectRows: 512).Reasons, Assert.Null);
    }

    [Fact]
    public void Exchanged_classes_are_not_learned_while_they_are_young()
    {
        var rows = ListClasses(Exchange);

        var chosen = OpenRows.Choose(new(), _classes.Cycle.Champion, _classes.Rows, rows);

        Assert.NotEmpty(chosen);
        Assert.All(chosen, each =>
            Assert.Equal(each.Row.Prediction.Value.Label, each.Row.Truth!.Value.Label)
        );
    }

    [Fact]
    public void A_class_that_is_renamed_for_a_while_is_held()
    {
        var rows = ListClasses((label, _) => label is "c" ? "d" : label);

        Assert.Equal(
            rows.Select(row => row.Truth!.Value.Label is "d" ? HoldReason.UnknownLabels : null),
            Check(_classes, rows).Reasons.Select(reason => reason?.Cause)
        );
    }

    [Fact]
    public void A_class_that_is_renamed_just_before_a_cycle_is_held()
    {
        // Most late outcomes are still missing, but those of the renamed class come first.
        var rows = ListClasses((label, _) => label is "c" ? "d" : label)
            .Take(60)
            .Where((row, index) => index < 45 || row.Truth!.Value.Label is "d")
            .ToList();

        Assert.Equal(6, Check(_classes, rows).Reasons.Count(reason => reason is not null));
    }

    [Fact]
    public void A_new_class_beside_the_one_it_is_predicted_as_is_learned() =>
        Assert.All(
            Check(
                _classes,
                ListClasses((label, row) => label is "c" && row % 2 == 0 ? "d" : label)
            ).Reasons,
            Assert.Null
        );

    private static string Exchange(string label, int row) =>
        label switch
        {
            "a" => "b",
            "b" => "a",
            _ => label,
        };

    private static bool IsFaulty(int row) => row is >= 40 and < 80;

    private static void AssertFaultIsHeld(HoldReason?[] reasons) =>
        Assert.Equal(
            Enumerable.Range(0, 120).Select(row => IsFaulty(row) ? "inverted_labels" : null),
            reasons.Select(reason => reason?.Cause)
        );

    private static (HoldReason?[] Reasons, ScreenMemory Memory) Check(
        FakeLoop loop,
        List<OutcomeRow> rows,
        int suspectRows = 0,
        ScreenMemory? earlier = null
    ) =>
        new OutcomeScreen(
            loop.Cycle.Champion,
            rows,
            loop.Rows,
            inputs: null,
            lastingRows: 512
        ).Check(earlier ?? new() { Losses = [0.5], SuspectRows = suspectRows });

    private List<OutcomeRow> ListNumbers(Func<double, double> fault) =>
        [
            .. from row in Enumerable.Range(0, 120)
            let served = 6 + (row % 9)
            let label = served + (row % 2) - 0.5
            select _numbers.Outcome(
                FakeLoop.Number(served),
                new(null, IsFaulty(row) ? fault(label) : label)
            ),
        ];

    private List<OutcomeRow> ListClasses(Func<string, int, string> fault) =>
        [
            .. from row in Enumerable.Range(0, 120)
            let label = Classes[(row + 2) % 3]
            let outcome = _classes.Outcome(
                new()
                {
                    Label = label,
                    Confidence = 0.9,
                    Probabilities = Classes.ToDictionary(
                        name => name,
                        name => name == label ? 0.9 : 0.05
                    ),
                },
                new(IsFaulty(row) ? fault(label, row) : label, null)
            )
            select outcome with
            {
                Prediction = outcome.Prediction with { Row = row },
            },
        ];
}
