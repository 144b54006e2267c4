using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using OrleansMl.Client.Datasets;
using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Grains;

/// <summary>
/// Imports data into datasets through Orleans grain calls. Each method uploads its data in chunks, submits the import, and returns the new
/// version once it is durable. If a silo fails, the call is retried with the same command ID, so the data is imported only once.
/// </summary>
public static class DatasetImportGrainExtensions
{
    internal const string RowsFile = "rows.jsonl";

    internal static readonly ReadOnlyMemory<byte> LineEnd = "\n"u8.ToArray();

    /// <summary>Imports local files.</summary>
    /// <param name="dataset">The dataset's grain, whose key is the name of a new or existing dataset.</param>
    /// <param name="paths">The files, all in the same format, or folders of images.</param>
    /// <param name="options">The import options: file format, splits, column types and append mode. If the options have no command ID, the client generates one.</param>
    /// <param name="cancellationToken">Cancels the upload or the wait. An import that was already submitted continues on the cluster.</param>
    /// <exception cref="FileNotFoundException">A file does not exist.</exception>
    /// <exception cref="InvalidInputException">A file is malformed or does not match the dataset. The error message says where in the file the problem is.</exception>
    public static async Task<DatasetManifest> ImportFilesAsync(
        this IDatasetImportGrain dataset,
        IEnumerable<string> paths,
        DatasetImportOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(dataset);
        ArgumentNullException.ThrowIfNull(paths);

        List<UploadedFile> files = [];
        using var local = new ImportFiles();
        await local.AddAsync([.. paths], ImportFiles.DeclaresImages(options), cancellationToken);
        foreach (var (name, path) in local.Files)
        {
            await using var content = File.OpenRead(path);
            files.Add(
                await new ChunkedUpload(dataset.UploadAsync, name, cancellationToken).CopyAsync(
                    content
                )
            );
        }

        return await CompleteAsync(dataset, files, options, cancellationToken);
    }

    /// <summary>Imports a file from a stream.</summary>
    /// <param name="dataset">The dataset's grain, whose key is the name of a new or existing dataset.</param>
    /// <param name="fileName">The file name to show in error messages and in the dataset's lineage.</param>
    /// <param name="content">The stream with the file's content, which is read once, to its end. The method does not dispose the stream.</param>
    /// <param name="options">The import options: file format, splits, column types and append mode. If the options have no command ID, the client generates one.</param>
    /// <param name="cancellationToken">Cancels the upload or the wait. An import that was already submitted continues on the cluster.</param>
    /// <exception cref="InvalidInputException">The file is malformed or does not match the dataset. The error message says where in the file the problem is.</exception>
    public static async Task<DatasetManifest> ImportStreamAsync(
        this IDatasetImportGrain dataset,
        string fileName,
        Stream content,
        DatasetImportOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(dataset);
        ArgumentNullException.ThrowIfNull(content);

        var file = await new ChunkedUpload(
            dataset.UploadAsync,
            fileName,
            cancellationToken
        ).CopyAsync(content);
        return await CompleteAsync(dataset, [file], options, cancellationToken);
    }

    /// <summary>
    /// Imports objects or dictionaries as rows, by serializing them as JSON Lines. Each property becomes a column of the same name, unless
    /// <c>[JsonPropertyName]</c> renames it. Null becomes a missing value, and enums are imported by name. A string property stays text
    /// even if its values look like numbers, unless <c>ColumnKinds</c> or the dataset that the rows are appended to says otherwise.
    /// </summary>
    /// <param name="dataset">The dataset's grain, whose key is the name of a new or existing dataset.</param>
    /// <param name="rows">The rows, which are enumerated once and are not held in memory.</param>
    /// <param name="options">The import options: splits, column types and append mode. If the options have no command ID, the client generates one.</param>
    /// <param name="cancellationToken">Cancels the upload or the wait. An import that was already submitted continues on the cluster.</param>
    /// <exception cref="InvalidInputException">There are no rows, or they do not match the dataset.</exception>
    [RequiresDynamicCode("Serializes TRow by reflection.")]
    [RequiresUnreferencedCode("Serializes TRow by reflection.")]
    public static Task<DatasetManifest> ImportRowsAsync<TRow>(
        this IDatasetImportGrain dataset,
        IEnumerable<TRow> rows,
        DatasetImportOptions? options = null,
        CancellationToken cancellationToken = default
    ) => dataset.ImportRowsAsync(rows.ToAsyncEnumerable(), options, cancellationToken);

    /// <summary>
    /// Imports rows that arrive asynchronously, such as the results of a database query. Properties are mapped to columns as in the
    /// overload for <c>IEnumerable</c>.
    /// </summary>
    /// <exception cref="InvalidInputException">There are no rows, or they do not match the dataset.</exception>
    [RequiresDynamicCode("Serializes TRow by reflection.")]
    [RequiresUnreferencedCode("Serializes TRow by reflection.")]
    public static async Task<DatasetManifest> ImportRowsAsync<TRow>(
        this IDatasetImportGrain dataset,
        IAsyncEnumerable<TRow> rows,
        DatasetImportOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(dataset);
        ArgumentNullException.ThrowIfNull(rows);

        options ??= new();
        var texts = RowType
            .MembersOf(typeof(TRow))
            .Where(member => member.Type == typeof(string) && !options.Append)
            .ToDictionary(member => member.Column, _ => ColumnKind.Text);
        foreach (var (column, kind) in options.ColumnKinds?.AsEnumerable() ?? [])
            texts[column] = kind;

        return await dataset.ImportLinesAsync(
            rows.Select(row =>
                (ReadOnlyMemory<byte>)JsonSerializer.SerializeToUtf8Bytes(row, RowType.Json)
            ),
            texts.Count == 0 ? options : options with { ColumnKinds = texts },
            cancellationToken
        );
    }

    /// <summary>Imports JSON objects as rows.</summary>
    internal static async Task<DatasetManifest> ImportLinesAsync(
        this IDatasetImportGrain dataset,
        IAsyncEnumerable<ReadOnlyMemory<byte>> lines,
        DatasetImportOptions options,
        CancellationToken cancellationToken
    )
    {
        var upload = new ChunkedUpload(dataset.UploadAsync, RowsFile, cancellationToken);
        await foreach (var line in lines.WithCancellation(cancellationToken))
        {
            await upload.WriteAsync(line);
            await upload.WriteAsync(LineEnd);
        }

        return await CompleteAsync(dataset, [await upload.EndAsync()], options, cancellationToken);
    }

    private static Task<DatasetManifest> CompleteAsync(
        IDatasetImportGrain dataset,
        List<UploadedFile> files,
        DatasetImportOptions? options,
        CancellationToken cancellationToken
    )
    {
        options ??= new DatasetImportOptions();
        options = options with
        {
            CommandId = options.CommandId ?? CommandId.New(TimeProvider.System),
        };

        // A retry begins with the submission, which returns the same import.
        return GrainRetries.ExecuteAsync(
            async () =>
            {
                var status = await dataset.SubmitAsync(files, options, cancellationToken);
                while (status.Manifest is null)
                    status = await dataset.WaitAsync(
                        status.TaskId,
                        status.Revision,
                        cancellationToken
                    );

                return status.Manifest;
            },
            cancellationToken
        );
    }
}
