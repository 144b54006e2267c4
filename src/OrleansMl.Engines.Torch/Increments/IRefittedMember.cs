using OrleansMl.Engines.Torch.Estimators;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>A single model or a member of an ensemble, which is fitted once to be judged and once to be served.</summary>
internal interface IRefittedMember
{
    /// <summary>Returns the start version for the run's rows; null if there is none, or if it cannot predict them.</summary>
    IFittedModel? OpenStart();

    /// <summary>Fits the model. The judged fit comes first.</summary>
    /// <param name="isServed">Whether it learns the held-out rows too.</param>
    MemberFit Fit(bool isServed);
}
