namespace OrleansMl.Core.Datasets.Parts;

/// <summary>Passes the parts of an import to an <see cref="IPartImporter"/>, on any silo.</summary>
public interface IImportParts
{
    /// <summary>Returns the results in the order of the parts.</summary>
    /// <param name="request">What the parts share; it has no files.</param>
    IAsyncEnumerable<ImportedPart?> ReadAsync(
        DatasetImportRequest request,
        IReadOnlyList<IReadOnlyList<DatasetSourceFile>> parts,
        IProgress<DatasetImportProgress>? progress,
        CancellationToken cancellationToken
    );
}
