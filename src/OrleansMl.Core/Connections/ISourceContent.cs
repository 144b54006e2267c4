using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Queries;

namespace OrleansMl.Core.Connections;

/// <summary>The unread part of a source, as local files or as typed rows. With neither, nothing is new.</summary>
public interface ISourceContent : IAsyncDisposable
{
    IReadOnlyList<DatasetSourceFile> Files => [];

    IQueryRows? Rows => null;

    /// <summary>Read after the import. Warnings begin with <c>warning: </c>, and are shown even if nothing was new.</summary>
    IReadOnlyList<string> Notes { get; }

    /// <summary>Returns the position after all content has been imported; null if the source cannot be synced.</summary>
    SourcePosition? GetPosition();
}
