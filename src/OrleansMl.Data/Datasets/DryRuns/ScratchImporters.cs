using Microsoft.Extensions.Options;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets.DryRuns;

namespace OrleansMl.Data.Datasets.DryRuns;

internal sealed class ScratchImporters(ILocalArtifacts stored, IOptions<DataOptions> options)
    : IScratchImporters
{
    public IScratchImporter Create() => new ScratchImporter(stored, options);
}
