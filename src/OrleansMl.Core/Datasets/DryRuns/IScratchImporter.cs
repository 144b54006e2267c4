using OrleansMl.Core.Artifacts;

namespace OrleansMl.Core.Datasets.DryRuns;

/// <summary>
/// An importer that writes its shards to a temporary folder instead of the artifact store. It provides those shards, and all stored
/// artifacts, as local files. Disposing it deletes the folder.
/// </summary>
public interface IScratchImporter : IDatasetImporter, ILocalArtifacts, IDisposable;
