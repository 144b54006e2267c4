using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>A trained model of any kind.</summary>
internal interface IFittedModel : IDisposable
{
    /// <summary>The training length: trees per class, or epochs.</summary>
    double Length { get; }

    /// <summary>Notes for the user, such as that the fit did not converge.</summary>
    IReadOnlyList<string> Notes => [];

    /// <summary>The parameters to export.</summary>
    TrainedModelParameters Trained { get; }

    /// <summary>Predicts a range of rows from a table loaded for the model's plan. Returns one prediction per head.</summary>
    IReadOnlyList<HeadPrediction> Predict(SplitTable table, int first, int rows);
}
