using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>A model that has learnt, of whatever kind.</summary>
internal interface IFittedModel : IDisposable
{
    /// <summary>How long it learnt: trees a class, or epochs.</summary>
    double Length { get; }

    /// <summary>What an exported graph is made of.</summary>
    TrainedModelParameters Trained { get; }

    /// <summary>Answers some rows of a table that was loaded for its plan, an output after the other.</summary>
    IReadOnlyList<HeadPrediction> Answer(SplitTable table, int first, int rows);
}
