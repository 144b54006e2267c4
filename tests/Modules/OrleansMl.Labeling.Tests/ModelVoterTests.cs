using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Tests.Serving.Pipelines;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Voters;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Labeling.Tests;

public sealed class ModelVoterTests
{
    [Fact]
    public void A_model_abstains_on_a_later_batch_that_it_rejects_entirely()
    {
        var world = new PipelineWorld();
        world.AddModel("m", 1, 2, row =>
            row[0] < 0 ? throw new InvalidInputException("x is negative.") : new[] { 0f, 1f }
        );
        var id = new ModelVersionId("m", 1);
        using var inputs = new RowInputs(
            world.Source.Versions[id].Signature,
            new RowSource("rows", [new DatasetColumn { Name = "x", Kind = ColumnKind.Number }])
        );
        using var voter = new ModelVoter(
            new LabelingFunctionDocument(),
            id,
            inputs,
            new LabelClasses(["0", "1"]),
            new ScoringCalls(world.Models, world.Time)
        );
        var votes = new short[2];

        Assert.Equal(0, Vote(1, 2));
        Assert.Equal(2, Vote(-1, -2));
        Assert.All(votes, vote => Assert.Equal(LabelClasses.None, vote));

        int Vote(double first, double second) =>
            voter.Vote(
                [new ColumnBatch { Numbers = [first, second] }],
                votes,
                PipelineWorld.Cancel
            );
    }
}
