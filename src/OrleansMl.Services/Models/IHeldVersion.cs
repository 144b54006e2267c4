using OrleansMl.Contracts.Training;

namespace OrleansMl.Services.Models;

/// <summary>The changes to a model version after its registration. The key is the version's ID.</summary>
[Alias("oml.IHeldVersion")]
internal interface IHeldVersion : IGrainWithStringKey
{
    /// <summary>Stores the decision, which must outlast the tasks that made it. A stored promotion is never replaced.</summary>
    [Alias("Record")]
    Task RecordAsync(PromotionDecision decision, CancellationToken cancellationToken);

    /// <summary>Releases the predictions of the version's judged fit. Idempotent.</summary>
    [Alias("DropJudged")]
    Task DropJudgedAsync(CancellationToken cancellationToken);
}
