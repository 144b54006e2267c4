namespace OrleansMl.Services.Models;

/// <summary>The versions that serve an application's earlier classes. The key is the model's name.</summary>
[Alias("oml.IEarlierClasses")]
internal interface IEarlierClasses : IGrainWithStringKey
{
    /// <summary>Lets a version serve its class without moving the champion. Idempotent. Returns false if the class is no earlier one.</summary>
    [Alias("Serve")]
    Task<bool> ServeAsync(int version, CancellationToken cancellationToken);
}
