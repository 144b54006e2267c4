using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.Estimators.Trees;

public sealed class FinalRoundsTests
{
    private const string Config = """
        model: m
        dataset: memory
        input_features: [{ name: x, type: number }]
        output_features: [{ name: signal, type: number }, { name: noise, type: number }]
        model_type: trees
        trees: { num_iterations: 40, early_stopping_rounds: 3, min_data_in_leaf: 3 }
        cross_validation: 3
        """;

    [Fact]
    public void Each_output_is_refitted_with_its_own_number_of_trees_also_after_a_pause()
    {
        var random = new Random(5);
        var data = new MemoryDataset(300)
            .Number("x", row => row)
            .Number("signal", row => row * 2)
            .Number("noise", _ => random.NextDouble());
        using var bench = new TrainingBench();
        using var observer = new RecordingObserver();

        Assert.True(bench.Train(data, Config, observer, pauses: [2]).Paused);
        var outcome = bench.Train(data, Config, observer, observer.Checkpoints[^1].Path);

        var weights = SafetensorsFile.Read(outcome.WeightsPath);
        Assert.InRange(HeadTrees.Read(weights.Get, "heads.signal").Count, 28, 40);
        Assert.InRange(HeadTrees.Read(weights.Get, "heads.noise").Count, 1, 10);

        // A search would give this one number to all outputs of its final model.
        Assert.Equal(0d, outcome.Length);
    }
}
