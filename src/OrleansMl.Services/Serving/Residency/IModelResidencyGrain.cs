namespace OrleansMl.Services.Serving.Residency;

/// <summary>Tracks the versions that an operator unloaded. Keyed by model name.</summary>
[Alias("oml.IModelResidencyGrain")]
internal interface IModelResidencyGrain : IGrainWithStringKey
{
    /// <summary>Checks whether silos may load the version.</summary>
    [Alias("IsAllowed")]
    Task<bool> IsAllowedAsync(int version, CancellationToken cancellationToken);

    /// <summary>Allows or forbids loading the version. Durable on return.</summary>
    [Alias("Set")]
    Task SetAsync(int version, bool allowed, CancellationToken cancellationToken);
}
