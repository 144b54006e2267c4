namespace OrleansMl.Core.Datasets.DryRuns;

/// <summary>Creates importers for dry runs. Implemented by OrleansMl.Data.</summary>
public interface IScratchImporters
{
    /// <summary>Creates an importer with a temporary folder of its own.</summary>
    IScratchImporter Create();
}
