using System.ComponentModel.Design;
using System.IO.Compression;
using System.Text;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets;
using OrleansMl.Services.Work.Shards;
using OrleansMl.TestSupport.Artifacts;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Data.Tests.Datasets;

/// <summary>Imports files of a test and reads what became of them.</summary>
internal sealed class Import : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-data-tests-");

    public FolderArtifacts Artifacts { get; } = new();

    public DataOptions Options { get; } = new();

    /// <summary>A path for a source file, in a folder that goes with the test.</summary>
    public string PathOf(string name) => Path.Combine(_folder.FullName, name);

    public DatasetSourceFile File(string name, byte[] content)
    {
        var path = PathOf(name);
        System.IO.File.WriteAllBytes(path, content);
        return new DatasetSourceFile(name, path);
    }

    public DatasetSourceFile File(string name, string content) =>
        File(name, Encoding.UTF8.GetBytes(content));

    public Task<DatasetImportResult> RunAsync(
        DatasetImportRequest request,
        IProgress<DatasetImportProgress>? progress = null
    ) => CreateImporter().ImportAsync(request, progress, TestContext.Current.CancellationToken);

    public DatasetImporter CreateImporter()
    {
        var options = Microsoft.Extensions.Options.Options.Create(Options);
        return new DatasetImporter(
            new StoredShardSink(Artifacts),
            new DatasetResplitter(new StoredShardSink(Artifacts), Artifacts, options),
            Artifacts,
            options
        );
    }

    public Task<DatasetImportResult> RunAsync(params DatasetSourceFile[] files) =>
        RunAsync(new DatasetImportRequest { Name = "d", Files = files });

    public async Task<string> RefusalAsync(DatasetImportRequest request)
    {
        var error = await Assert.ThrowsAsync<InvalidInputException>(() => RunAsync(request));
        return error.Message;
    }

    public Task<string> RefusalAsync(params DatasetSourceFile[] files) =>
        RefusalAsync(new DatasetImportRequest { Name = "d", Files = files });

    public IEnumerable<DatasetBatch> Read(DatasetImportResult result, params string[] columns) =>
        result.Shards.SelectMany(s =>
            new ShardReader().ReadShard(
                Artifacts.PathOf(s.Artifact),
                result.Schema,
                columns.Length == 0 ? [.. result.Schema.Select(c => c.Name)] : columns
            )
        );

    /// <summary>Every row as an array of its values, null where missing, with its split last.</summary>
    public List<object?[]> Rows(DatasetImportResult result) =>
        [
            .. Read(result)
                .SelectMany(b =>
                    Enumerable
                        .Range(0, b.Rows)
                        .Select(row =>
                            b.Columns.Select((c, i) => Value(c, result.Schema[i], row))
                                .Append(b.Splits[row])
                                .ToArray()
                        )
                ),
        ];

    public static DatasetManifest Commit(
        DatasetImportResult result,
        DatasetManifest? parent = null
    ) =>
        new()
        {
            Id = new DatasetVersionId("d", (parent?.Id.Version ?? 0) + 1),
            Parent = parent?.Id.Version,
            Schema = result.Schema,
            Shards = [.. result.ParentShards ?? parent?.Shards ?? [], .. result.Shards],
            Splits = result.Splits,
            Statistics = result.Statistics,
            Rows = result.Statistics.Sum(s => s.Rows),
            Bytes = result.Shards.Sum(s => s.Bytes),
            Form = result.Form,
            ImagePacks = result.ImagePacks,
        };

    public static byte[] Gzip(byte[] content)
    {
        using var buffer = new MemoryStream();
        using (var gzip = new GZipStream(buffer, CompressionLevel.Fastest))
            gzip.Write(content);
        return buffer.ToArray();
    }

    public void Dispose()
    {
        Artifacts.Dispose();
        _folder.Delete(recursive: true);
    }

    private static object? Value(ColumnBatch values, DatasetColumn column, int row)
    {
        var width = ShardSchema.Width(column);
        if (values.Missing is { } missing && missing[row])
            return null;
        return column.Kind switch
        {
            ColumnKind.Number => double.IsNaN(values.Numbers![row]) ? null : values.Numbers[row],
            ColumnKind.Integer or ColumnKind.Date => values.Integers![row],
            ColumnKind.Boolean => values.Booleans![row],
            ColumnKind.Text or ColumnKind.ImageFile => values.Texts![row],
            ColumnKind.Image => values.Pixels.AsSpan(row * width, width).ToArray(),
            ColumnKind.Tensor => values.Tensors![row]?.ToString(),
            _ => values.Vectors.AsSpan(row * width, width).ToArray(),
        };
    }

    /// <summary>Runs shards as a silo without peers does.</summary>
    public ShardJobs CreateShardJobs() =>
        new(
            new ShardCache(Artifacts, new MemoryArtifactReferences(new FaultPlan())),
            new ShardLanes(TimeProvider.System),
            Artifacts,
            Microsoft.Extensions.Options.Options.Create(
                new ShardOptions { MinSharedRows = long.MaxValue }
            ),
            new ServiceContainer(),
            TimeProvider.System
        );
}
