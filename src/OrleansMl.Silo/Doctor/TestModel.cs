using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs.Checks;

namespace OrleansMl.Silo.Doctor;

/// <summary>A model that <c>oml doctor</c> has trained.</summary>
/// <param name="Job">Its training.</param>
/// <param name="Outcome">Its files.</param>
/// <param name="Measurement">Its probabilities for the golden sample, and the speed of training.</param>
/// <param name="ExportDifference">How far its ONNX export is from the trained model.</param>
internal sealed record TestModel(
    TrainingJob Job,
    TrainingOutcome Outcome,
    Measurement Measurement,
    double ExportDifference
);
