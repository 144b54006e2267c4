using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving;

/// <summary>Manages the serving policy of a model. The grain's key is the model's name.</summary>
[Alias("oml.IModelServingGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IModelServingGrain : IGrainWithStringKey
{
    /// <summary>Returns the policy, or the default policy if none was set.</summary>
    [ClientAccess(Permission.Read, ClientScope.Key, OwnerOnly = true)]
    [Alias("Get")]
    Task<ServingPolicySnapshot> GetAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Replaces the model's serving policy and stores it durably before returning. Each serving silo applies the new policy at its
    /// next periodic refresh.
    /// </summary>
    /// <exception cref="InvalidInputException">
    /// The policy is invalid. The error message names the section and key of the invalid setting.
    /// </exception>
    /// <exception cref="NotFoundException">No such model.</exception>
    /// <exception cref="ConflictException">The current policy's revision differs from the revision that the caller expected.</exception>
    [ClientAccess(Permission.Operate, ClientScope.Key, Action = "model.serving.set")]
    [Alias("Set")]
    Task<ServingPolicySnapshot> SetAsync(
        ServingPolicyChange change,
        CancellationToken cancellationToken
    );
}
