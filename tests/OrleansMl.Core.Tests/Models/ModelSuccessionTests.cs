using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;

namespace OrleansMl.Core.Tests.Models;

public sealed class ModelSuccessionTests
{
    private static readonly ModelSignature Served = Signature(Input("age"), Input("city", "BYTES"));

    [Fact]
    public void A_version_with_another_input_does_not_take_over_calls_and_says_how_to_move_them()
    {
        var next = Decide([], Signature(Input("age"), Input("city", "BYTES"), Input("weight")));

        Assert.Equal(1, next.Held);
        Assert.True(next.Follows);
        var note = Assert.Single(next.Notes);
        Assert.Contains("requires the new input 'weight'", note, StringComparison.Ordinal);
        Assert.Contains("oml model alias churn champion 2", note, StringComparison.Ordinal);
    }

    [Fact]
    public void Passing_rules_do_not_move_an_alias_to_an_incompatible_version()
    {
        var held = new PromotionDecision
        {
            Alias = "champion",
            Promoted = true,
            Reason = "accuracy 0.9 >= 0.8",
            Previous = 1,
        };

        var next = Decide(new() { ["champion"] = 1 }, Signature(Input("age")), promotion: held);

        Assert.False(next.Promotion!.Promoted);
        Assert.Contains("has no input 'city'", next.Promotion.Reason, StringComparison.Ordinal);
        Assert.Single(next.Notes);
        Assert.Null(next.Held);
    }

    [Fact]
    public void An_alias_that_was_only_held_in_place_moves_to_the_next_compatible_version()
    {
        // Widening an integer input to floating point still accepts existing requests.
        var fits = Signature(Input("age", "FP64"), Input("city", "BYTES"));

        var held = Decide(new() { ["champion"] = 1 }, fits, follows: true);
        var chosen = Decide(new() { ["champion"] = 1 }, fits, follows: false);

        Assert.Equal(("champion", true), (held.Promotion!.Alias, held.Promotion.Promoted));
        Assert.Null(chosen.Promotion);
        Assert.Empty(chosen.Notes);
    }

    [Fact]
    public void Classes_in_another_order_count_as_another_output()
    {
        var served = Served with { ClassLabels = ["no", "yes"] };

        Assert.Null(SignatureChanges.Find(served, served));
        Assert.NotNull(SignatureChanges.Find(served, served with { ClassLabels = ["yes", "no"] }));
        Assert.Equal(
            "has the new class 'maybe'",
            SignatureChanges.Find(served, served with { ClassLabels = ["maybe", "no", "yes"] })
        );
    }

    private static ModelSuccession Decide(
        Dictionary<string, int> aliases,
        ModelSignature next,
        bool follows = false,
        PromotionDecision? promotion = null
    ) =>
        ModelSuccession.Decide(
            new ModelSnapshot
            {
                Name = "churn",
                LatestVersion = 1,
                Aliases = aliases,
            },
            follows,
            next,
            promotion,
            new Dictionary<int, ModelSignature> { [1] = Served }
        );

    private static ModelSignature Signature(params TensorSignature[] inputs) =>
        new() { Inputs = inputs, Outputs = [Input("left", "BOOL")] };

    private static TensorSignature Input(string name, string datatype = "FP32") =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [-1],
        };
}
