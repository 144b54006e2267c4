using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Serving.Jobs;

namespace OrleansMl.Gateway.Tests.Operations;

/// <summary>Lets a test advance a fake scoring job.</summary>
[Alias("test.IWorldJobGrain")]
internal interface IWorldJobGrain : IGrainWithStringKey
{
    [Alias("AddChunk")]
    Task AddChunkAsync(JobChunk chunk);

    [Alias("Complete")]
    Task CompleteAsync(ArtifactId result);
}
