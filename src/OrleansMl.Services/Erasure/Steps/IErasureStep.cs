namespace OrleansMl.Services.Erasure.Steps;

/// <summary>Searches one kind of place. It must be idempotent. Each attempt gets its own instance, which may remember what it has searched.</summary>
internal interface IErasureStep
{
    ErasurePhase Phase { get; }

    Task RunAsync(ErasurePass pass, CancellationToken cancellationToken);
}
