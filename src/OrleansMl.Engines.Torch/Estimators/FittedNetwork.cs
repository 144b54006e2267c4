using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Training;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>A trained network.</summary>
internal sealed class FittedNetwork(TrainingAttempt training, double epochs) : IFittedModel
{
    private const int BatchRows = 1_024;

    public double Length => epochs;

    public IReadOnlyList<string> Notes => training.Notes;

    public TrainedModelParameters Trained => training.Network.Export();

    public IReadOnlyList<HeadPrediction> Predict(SplitTable table, int first, int rows)
    {
        var network = training.Network;
        var heads = network.Plan.Heads;
        var batchRows = network.Plan.IsMemoryIntensive()
            ? training.Config.EvaluationBatchSize
            : BatchRows;
        var values = heads.Select(_ => new List<float>(rows)).ToArray();
        var classes = heads.Select(_ => new List<int>()).ToArray();
        using var noGradient = torch.no_grad();
        using var assembler = new BatchAssembler(table, network.Plan);
        for (var start = first; start < first + rows; start += batchRows)
        {
            using var scope = torch.NewDisposeScope();
            var batch = Enumerable
                .Range(start, Math.Min(batchRows, first + rows - start))
                .ToArray();
            var outputs = training.Batcher.Infer(
                assembler.Assemble(batch).To(training.Device),
                network.Predict
            );
            for (var i = 0; i < heads.Count; i++)
            {
                var prediction = HeadPrediction.Of(heads[i], outputs[i]);
                values[i].AddRange(prediction.Values);
                if (heads[i].Type is FeatureType.Category)
                    classes[i].AddRange(prediction.Classes);
            }
        }
        return [.. heads.Select((_, i) => new HeadPrediction([.. values[i]], [.. classes[i]]))];
    }

    public void Dispose() => training.Dispose();
}
