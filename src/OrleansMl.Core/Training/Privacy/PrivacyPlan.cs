using OrleansMl.Contracts.Privacy;
using OrleansMl.Core.Training.Schedules;

namespace OrleansMl.Core.Training.Privacy;

/// <summary>The parameters of a private training.</summary>
/// <param name="Guarantee">The clipping, sampling and noise.</param>
/// <param name="Length">The steps. They follow from the public row count, not from the rows that are loaded.</param>
/// <param name="CountEpsilon">The part of the guarantee's ε that the row count has spent.</param>
public sealed record PrivacyPlan(
    PrivacyGuarantee Guarantee,
    TrainingLength Length,
    double CountEpsilon
);
