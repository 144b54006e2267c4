using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Lakes;
using OrleansMl.Core.Datasets.Queries;

namespace OrleansMl.Core.Connections;

/// <summary>The unread part of a source, as local files or as typed rows. With neither, nothing is new.</summary>
public interface ISourceContent : IAsyncDisposable
{
    IReadOnlyList<DatasetSourceFile> Files => [];

    IQueryRows? Rows => null;

    /// <summary>Read after the import. Warnings begin with <c>warning: </c>, and are shown even if nothing was new.</summary>
    IReadOnlyList<string> Notes { get; }

    /// <summary>Null if the source only gains rows.</summary>
    SourceChanges? Changes => null;

    /// <summary>
    /// Read after the import: the columns by which the new rows replace stored ones. Null if they are only added.
    /// </summary>
    IReadOnlyList<string>? ReplacementKey => null;

    /// <inheritdoc cref="Contracts.Datasets.DatasetOrigin.TableVersion"/>
    long? TableVersion => null;

    /// <summary>Records in the position that the rows of some files got other sources than <see cref="DatasetSourceFile.Source"/>.</summary>
    void JoinSources(IReadOnlyDictionary<string, string> names) { }

    /// <summary>Records in the position that the import skipped some columns, so that later syncs do not add them.</summary>
    void SkipColumns(IEnumerable<string> names) { }

    /// <summary>Returns the position after all content has been imported; null if the source cannot be synced.</summary>
    SourcePosition? GetPosition();
}
