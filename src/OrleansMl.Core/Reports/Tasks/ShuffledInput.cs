using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Reports.Tasks;

/// <summary>The scores of the same rows before and after one input was shuffled.</summary>
/// <param name="Rows">The number of rows, with or without a label.</param>
/// <param name="Change">The mean absolute change of the model's score; null if it was not measured.</param>
internal sealed record ShuffledInput(
    string Name,
    int Rows,
    UnitScores Before,
    UnitScores After,
    double? Change = null
);
