using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Models;

/// <summary>Suspends a model's automatic promotions for a rollback that moves no alias. The key is the model's name.</summary>
[Alias("oml.IPromotionSuspensions")]
internal interface IPromotionSuspensions : IGrainWithStringKey
{
    /// <summary>Records that a person has rolled back a canary. Idempotent. Does nothing if the alias has left the version that stayed.</summary>
    [Alias("Suspend")]
    Task SuspendAsync(AliasChange rollback, CancellationToken cancellationToken);
}
