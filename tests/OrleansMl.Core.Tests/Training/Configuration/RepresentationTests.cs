using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Tests.Training.Configuration;

/// <summary>Configuration of self-supervised outputs.</summary>
public sealed class RepresentationTests
{
    private const string Smallest = """
        model: m
        dataset: d
        input_features: [{ name: picture, type: image }]
        output_features: [{ name: code, type: representation }]
        """;

    [Fact]
    public void A_representation_needs_no_column_and_round_trips_when_written_out()
    {
        var plan = TrainingPlanner.Plan(Smallest, Images());

        var output = Assert.Single(PlanSignature.Of(plan.Model).Outputs);
        Assert.Equal(("code", "FP32", null), (output.Name, output.Datatype, output.Column));
        Assert.Equal([-1, 7 * 7 * 64], output.Shape);
        Assert.True(plan.Trainer.Augmentation!.CropPadding > 0);
        var config = TrainingConfigParser.Parse(Smallest);
        var again = TrainingPlanner.Plan(CompletedConfiguration.Write(config, plan), Images());
        Assert.Equal(plan.Trainer, again.Trainer);
        Assert.Equal(PlanFile.Write(plan.Model), PlanFile.Write(again.Model));
        Assert.Empty(again.Chosen);
        var check = TrainingCheck.Of(config, Images(), plan);
        Assert.Equal(7 * 7 * 64, Assert.Single(check.Outputs).Width);
    }

    [Fact]
    public void With_all_columns_a_representation_uses_only_the_images()
    {
        var yaml = Smallest.Replace(
            "[{ name: picture, type: image }]",
            "all",
            StringComparison.Ordinal
        );

        var plan = TrainingPlanner.Plan(yaml, Images());

        Assert.Equal("picture", Assert.Single(plan.Model.Inputs).Name);
        Assert.Contains("'price', which is not an image column", Assert.Single(plan.Notes));
    }

    [Theory]
    [InlineData("picture, type: image", "price, type: number", "input_features[0].type")]
    [InlineData("representation }", "representation, column: price }", "output_features[0].column")]
    [InlineData(
        "representation }",
        "representation }, { name: price, type: number }",
        "output_features[0].type"
    )]
    [InlineData(
        "type: image",
        "type: image, encoder: { type: flatten }",
        "input_features[0].encoder"
    )]
    [InlineData("model: m", "model: m\ntrainer: { batch_size: 1 }", "trainer.batch_size")]
    [InlineData("model: m", "model: m\ntrainer: { augmentation: {} }", "trainer.augmentation")]
    [InlineData("model: m", "model: m\nonline: { topic: t }", "online")]
    [InlineData(
        "model: m",
        "model: m\nstart_from: n\nrows: new\nconsolidation: 1",
        "consolidation"
    )]
    [InlineData("model: m", "model: m\nstart_from: n\ndistillation: 1", "distillation")]
    public void Unsupported_inputs_and_combinations_are_rejected_with_their_location(
        string text,
        string instead,
        string place
    )
    {
        var yaml = Smallest.Replace(text, instead, StringComparison.Ordinal);
        if (TrainingConfigParser.TryParse(yaml, out var config, out var errors))
            TrainingPlanner.TryPlan(config, Images(), out _, out errors);

        Assert.Equal(place, Assert.Single(errors).Path);
    }

    private static DatasetManifest Images() =>
        Manifests.Of("d", Manifests.Image("picture"), Manifests.Number("price"));
}
