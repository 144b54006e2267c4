namespace OrleansMl.Core.Training.Evaluators;

/// <summary>An evaluator whose versions differ by a mean over rows, so that a comparison need not keep the rows.</summary>
internal interface IRowLosses
{
    /// <summary>Returns by how much a row's loss is below another version's, and the name of the loss, which both must support.</summary>
    (double Gain, string Loss) Compare(ScoredRow own, ScoredRow other);
}
