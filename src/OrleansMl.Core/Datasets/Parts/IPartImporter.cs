namespace OrleansMl.Core.Datasets.Parts;

/// <summary>Reads one part of an import of many files. Implemented by OrleansMl.Data.</summary>
public interface IPartImporter
{
    /// <summary>Returns null if the files need the others in order to be read, or are malformed.</summary>
    /// <param name="request">What <see cref="IImportParts.ReadAsync"/> has received, with the part's files.</param>
    Task<ImportedPart?> ReadPartAsync(
        DatasetImportRequest request,
        IProgress<DatasetImportProgress>? progress,
        CancellationToken cancellationToken
    );
}
