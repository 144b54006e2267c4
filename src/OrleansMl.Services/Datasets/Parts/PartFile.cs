using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Services.Datasets.Parts;

/// <summary>A file of an import's part.</summary>
/// <param name="File">The file, with its path on the import's own silo.</param>
/// <param name="Content">Its bytes for other silos; null if they are not stored.</param>
internal sealed record PartFile(DatasetSourceFile File, long Bytes, ArtifactId? Content);
